#!/bin/sh
# At the end of the input, kills the process group on its last line, if there is one, and removes the directory $1.
trap '' HUP INT TERM
group=
while read -r line; do group=$line; done
[ -z "$group" ] || kill -s KILL -- "-$group"
# A dying process can still finish creating a file.
rm -rf -- "$1" || { sleep 1 && rm -rf -- "$1"; }
