<?xml version="1.0" encoding="UTF-8"?>
<testsuites tests="2" failures="2" errors="0" time="0.020">
  <testsuite name="firedrill rehearse" tests="2" failures="2" errors="0" time="0.020">
    <testcase name="snapshot-whole" classname="firedrill.rehearse.process" time="0.020">
      <properties>
        <property name="claim" value="every member holds the same data"></property>
        <property name="snapshot" value="/var/backups/etcd.db.gz"></property>
        <property name="verdict" value="failed"></property>
      </properties>
      <failure type="failed" message="it is compressed by gzip, not an etcd snapshot">every member holds the same data&#xA;it is compressed by gzip, not an etcd snapshot</failure>
      <system-out>FAILED  /var/backups/etcd.db.gz on process, etcd of unknown version, 3 members&#xA;  because     snapshot-whole: it is compressed by gzip, not an etcd snapshot&#xA;&#xA;  file        4.9 KiB, last modified 60 min ago, at 2026-01-02 02:04:05 UTC&#xA;  recovered   could not confirm that all members serve the same data&#xA;&#xA;  required checks: 0 of 2 passed&#xA;    These checks must pass after the recovery.&#xA;    FAILED       snapshot-whole: it is compressed by gzip, not an etcd snapshot&#xA;    INCONCLUSIVE hashes-equal: not tried: the file is not a whole snapshot&#xA;&#xA;  note        hint: unpack it first, and rehearse what comes out&#xA;  help        firedrill explain snapshot-whole&#xA;</system-out>
    </testcase>
    <testcase name="hashes-equal" classname="firedrill.rehearse.process" time="0.000">
      <properties>
        <property name="claim" value="every member holds the same data"></property>
      </properties>
      <failure type="inconclusive" message="not tried: the file is not a whole snapshot">every member holds the same data&#xA;not tried: the file is not a whole snapshot</failure>
    </testcase>
  </testsuite>
</testsuites>
