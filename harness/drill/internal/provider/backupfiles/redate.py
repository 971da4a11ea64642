"""redate.py OLD NEW ARCHIVE... replaces a timestamp inside the backups of the current directory: see redate.go.

It changes the names in the archives, and the small text files in and around them. These also get the new checksums. If it cannot
change an archive, it prints the reason and changes nothing.
"""

import hashlib
import os
import shutil
import subprocess
import sys
import tarfile
import tempfile
import zipfile
from pathlib import Path

OLD, NEW, *ARCHIVES = sys.argv[1:]
COMPRESSORS = {b"\x1f\x8b": "gzip -n", b"BZh": "bzip2", b"\xfd7zXZ": "xz", b"\x28\xb5\x2f\xfd": "zstd", b"\x04\x22\x4d\x18": "lz4"}
HASHES = ("md5", "sha1", "sha224", "sha256", "sha384", "sha512", "blake2b")
SIGNATURES = (".asc", ".gpg", ".minisig", ".sig", ".sign")
SMALL = 64 << 10

replacements = {OLD.encode(): NEW.encode()}


def new_file(content=None):
    with tempfile.NamedTemporaryFile(dir=scratch, delete=False) as file:
        if content:
            shutil.copyfileobj(content, file)
    return Path(file.name)


def piped(command, file):
    result = new_file()
    with file.open("rb") as source, result.open("wb") as target:
        subprocess.run(command.split(), stdin=source, stdout=target, check=True)
    return result


def checksums(file):
    hashes = [hashlib.new(name) for name in HASHES]
    with file.open("rb") as source:
        while block := source.read(1 << 20):
            for one in hashes:
                one.update(block)
    return [one.hexdigest().encode() for one in hashes]


def text_of(file):
    content = file.read_bytes() if file.stat().st_size < SMALL else b""
    return b"" if b"\0" in content else content


def redated_text(file):
    before = text = text_of(file)
    for old, new in replacements.items():
        text = text.replace(old, new)
    if text == before:
        return file
    result = new_file()
    result.write_bytes(text)
    return result


def redated_all(files, may_be_archive=lambda name: True):
    """Takes files by name, and returns the new versions of those that change."""
    changed = {}

    def update(name, result):
        if result != files[name]:
            changed[name] = result
            replacements.update(zip(checksums(files[name]), checksums(result)))

    for name in filter(may_be_archive, files):
        update(name, redated_archive(files[name]))
    for _ in range(2):  # a list of checksums may cover another text file
        for name in files:
            update(name, redated_text(files[name]))
    if any(name + ending in files for name in changed for ending in SIGNATURES):
        raise ValueError("it is signed")
    return changed


def redated_tar(file):
    with tarfile.open(file, "r:") as source:
        entries = source.getmembers()
        files = {entry.name: new_file(source.extractfile(entry)) for entry in entries if entry.isfile()}
    changed = redated_all(files)
    if not changed and not any(OLD in entry.name for entry in entries):
        return file

    result = new_file()
    with tarfile.open(result, "w", format=tarfile.GNU_FORMAT) as target:
        for entry in entries:
            content = changed.get(entry.name) or files.get(entry.name)
            entry.name = entry.name.replace(OLD, NEW)
            entry.linkname = entry.linkname.replace(OLD, NEW)
            if not entry.isfile():
                target.addfile(entry)
                continue
            entry.type = tarfile.REGTYPE  # it may have been sparse
            entry.size = content.stat().st_size
            with content.open("rb") as data:
                target.addfile(entry, data)
    return result


def redated_zip(file):
    with zipfile.ZipFile(file) as source:
        entries = source.infolist()
        files = {entry.filename: new_file(source.open(entry)) for entry in entries}
    changed = redated_all(files)
    if not changed and not any(OLD in name for name in files):
        return file

    result = new_file()
    with zipfile.ZipFile(result, "w") as target:
        for entry in entries:
            content = changed.get(entry.filename) or files[entry.filename]
            entry.filename = entry.filename.replace(OLD, NEW)
            with content.open("rb") as data, target.open(entry, "w") as packed:
                shutil.copyfileobj(data, packed)
    return result


def redated_archive(file):
    """Returns a changed copy of an archive, or the file itself if it is no archive or does not have the timestamp."""
    with file.open("rb") as source:
        head = source.read(512)
    for magic, compressor in COMPRESSORS.items():
        if head.startswith(magic):
            content = piped(compressor + " -dc", file)
            result = redated_archive(content)
            return file if result == content else piped(compressor + " -c", result)
    if head.startswith(b"PK\3\4"):
        return redated_zip(file)
    return redated_tar(file) if head[257:262] == b"ustar" else file


def main():
    files = {str(file): file for file in Path().rglob("*") if file.is_file() and not file.is_symlink()}
    try:
        changed = redated_all(files, lambda name: name in ARCHIVES)
    except (OSError, RuntimeError, ValueError, subprocess.SubprocessError, tarfile.TarError, zipfile.BadZipFile) as error:
        print(repr(error))
        return
    for name, result in changed.items():
        before = os.stat(name)
        shutil.copyfile(result, name)  # the file keeps its owner, its mode and its hard links
        os.utime(name, ns=(before.st_atime_ns, before.st_mtime_ns))


with tempfile.TemporaryDirectory(dir="/var/tmp") as scratch:
    main()
