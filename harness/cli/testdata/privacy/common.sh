# The test appends one of the other scripts to this one.
set -eu

# print_and_wait COMMAND… prints the marked value, which the command reads, and waits until the test ends the sleep.
print_and_wait() {
    value=$("$@" get /registry/secrets/default/marked --print-value-only)
    [ "${#value}" -eq 26 ]
    echo "$value"
    echo "$value" >&2
    { sleep 86399 || true; } 2>/dev/null
}
