#!/bin/sh
# Reads a process id, or a negative group id, and kills it at the end of the input. $1 marks further processes.
trap '' HUP INT TERM
read -r target
read -r _
kill -s KILL -- "$target"
grep -lsF "$1" /proc/[0-9]*/environ | while IFS=/ read -r _ _ pid _; do kill -s KILL "$pid"; done
