# finish-confined.sh follows finish.sh on a machine without a user namespace. A firewall cannot work there, and a drill sees
# the call of a missing program even if the runbook discards its error.
rm -f /usr/sbin/xtables-nft-multi /usr/sbin/xtables-legacy-multi /usr/sbin/nft
