#!/usr/bin/env bash
# Runs as root in a node of the test cluster, and injects a fault into one member.
# FOLDER is the member's only volume, as a path in the node.
#
#   member.sh ACTION FOLDER [POD-UID]
set -euo pipefail

action=$1 folder=${2:?which volume} uid=${3:-}

fail() {
  echo "$action: $*" >&2
  exit 1
}

# process NAME prints the IDs of the Pod's processes of that name.
process() {
  local pid
  for pid in $(pgrep --exact "$1"); do
    ! grep -qs "pod${uid//-/[-_]}" "/proc/$pid/cgroup" || echo "$pid"
  done
}

find_server() {
  [[ -n $uid ]] || fail "the UID of the Pod is missing"
  mapfile -t server < <(process java)
  mapfile -t agent < <(process zookeeper-agent)
  ((${#server[@]} && ${#agent[@]})) || fail "no server runs in the Pod"
}

# offline COMMAND... changes the volume while nothing can write to it, and then kills the
# server. The stopped agent also keeps the kubelet from starting another container.
offline() {
  find_server
  trap 'kill -CONT "${server[@]}" "${agent[@]}" 2>/dev/null || true' EXIT
  kill -STOP "${agent[@]}" "${server[@]}"
  while ps -L -o state= -p "${server[*]} ${agent[*]}" | grep '[RSD]' >/dev/null; do sleep 0.02; done
  "$@"
  kill -KILL "${server[@]}"
}

newest_log() {
  find "$folder/version-2" -name 'log.*' -size +0 -printf '%T@ %p\n' | sort --numeric-sort | tail -1 | cut -d' ' -f2- | grep . ||
    fail "there is no transaction log"
}

zero_start() { dd if=/dev/zero of="$1" bs=4096 count=1 conv=notrunc,nocreat status=none; }

corrupt_log() {
  log=$(newest_log)
  zero_start "$log"
}

empty_log() {
  log=$(newest_log)
  truncate --size 0 "$log"
}

# All of them, because the server falls back to an earlier snapshot.
corrupt_snapshots() {
  for snapshot in "$folder"/version-2/snapshot.*; do
    zero_start "$snapshot"
  done
}

raise_epoch() {
  epoch=$(($(<"$folder/version-2/acceptedEpoch") + 98))
  printf %d "$epoch" >"$folder/version-2/acceptedEpoch"
  echo "$epoch"
}

give_to_root() {
  chown --recursive 0:0 "$folder"
  chmod 755 "$folder"
}

fill() {
  mountpoint --quiet "$folder" || fail "the volume shares the host's disk; see Volumes in hack/README.md"
  sync --file-system "$folder"
  # Both commands end with ENOSPC. The first is fast, and the second takes the last blocks.
  fallocate --length "$(($(stat --file-system --format '%b * %S' "$folder")))" "$folder/filler" 2>/dev/null || true
  cat /dev/zero >>"$folder/filler" 2>/dev/null || true
  (($(stat --file-system --format %a "$folder") == 0)) || fail "the volume is not full"
}

# stop_thread TID holds a thread with ptrace, until the server is killed. The thread must wait in a system call,
# because one that stops in Java code freezes the whole JVM at its next safepoint.
stop_thread() {
  local ptrace=101
  [[ $(uname -m) != aarch64 ]] || ptrace=117
  # shellcheck disable=SC2016 # expanded by Perl
  read -r < <(setsid --fork perl -e '
    my ($ptrace, $tid) = map { int } @ARGV;
    my ($seize, $interrupt, $detach, $all) = (0x4206, 0x4207, 17, 0x40000000);
    sub call { open my $file, "<", "/proc/$tid/syscall" or die; split " ", <$file> }
    alarm 10;
    while (1) {
      select undef, undef, undef, 0.001;
      my @before = call();
      next if $before[0] !~ /^\d/;
      syscall($ptrace, $_, $tid, 0, 0) == 0 or die for $seize, $interrupt;
      waitpid $tid, $all;
      last if (call())[-2] eq $before[-2]; # the stack pointer
      syscall $ptrace, $detach, $tid, 0, 0;
    }
    alarm 0;
    syswrite STDOUT, "\n";
    1 while waitpid($tid, $all) > 0' "$ptrace" "$1" </dev/null 2>/dev/null) || fail "the thread did not stop"
}

# stop_threads NAME LINES stops some threads of a name, of which Linux keeps 15 characters.
# LINES is a sed address in the list of matching threads, oldest first.
# It waits up to 10 s for one, because a pool starts its threads with its first requests.
stop_threads() {
  local tids tid deadline=$((SECONDS + 10))
  find_server
  while :; do
    mapfile -t tids < <(ps -L -o tid=,comm= -p "${server[0]}" | awk -v name="${1:0:15}" 'index($2, name) == 1 { print $1 }' | sed -n "$2p")
    ((${#tids[@]} == 0)) || break
    ((SECONDS < deadline)) || fail "there is no such thread"
    sleep 0.2
  done
  for tid in "${tids[@]}"; do
    stop_thread "$tid"
  done
}

# stop_acceptor PORT stops the thread that waits for connections at a port. All of Netty's threads have the same name.
stop_acceptor() {
  local inode tid epoll line=0
  find_server
  inode=$(awk -v port="$(printf ':%04X$' "$1")" '$2 ~ port && $4 == "0A" { print $10 }' "/proc/${server[0]}"/net/tcp*)
  for tid in $(ps -L -o tid=,comm= -p "${server[0]}" | awk '/zkNetty/ { print $1 }'); do
    line=$((line + 1))
    read -r _ epoll _ <"/proc/$tid/syscall"
    if grep -qs "ino:$(printf %x "$inode") " "/proc/$tid/fdinfo/$((epoll))"; then
      stop_threads zkNetty "$line"
      return
    fi
  done
  fail "no thread waits at that port"
}

# A thread continues when its tracer exits.
resume_threads() {
  local pid
  [[ -n $uid ]] || fail "the UID of the Pod is missing"
  for pid in $(process java); do
    { grep -hs '^TracerPid:' "/proc/$pid"/task/*/status || true; } | awk '$2 { print $2 }' | xargs -r kill
  done
}

# freeze_disk blocks writes to the volume while a marker file exists, and for at most three minutes,
# because a process that waits for a frozen file system cannot be killed.
freeze_disk() {
  local device
  device=$(findmnt --noheadings --first-only --output SOURCE --mountpoint "$folder") || true
  [[ $device =~ ^/dev/loop[0-9]+$ && -f $folder.img ]] || fail "the volume shares the host's disk; see Volumes in hack/README.md"
  touch "$folder.frozen"
  # shellcheck disable=SC2016 # expanded by the inner shell
  setsid --fork sh -c 'for _ in $(seq 180); do sleep 1; [ -e "$0.frozen" ] || exit; done; fsfreeze --unfreeze "$0"; rm "$0.frozen"' "$folder" </dev/null &>/dev/null
  fsfreeze --freeze "$folder"
}

thaw_disk() {
  [[ -e $folder.frozen ]] || return 0
  fsfreeze --unfreeze "$folder"
  rm "$folder.frozen"
}

case $action in
stop-thread=*) stop_threads "${action#*=}" 1 ;;
stop-newest-thread=*) stop_threads "${action#*=}" '$' ;;
stop-acceptor=*) stop_acceptor "${action#*=}" ;;
stop-threads=*) stop_threads "${action#*=}" '1,$' ;;
resume-threads | freeze-disk | thaw-disk) "${action//-/_}" ;;
kill) offline true ;;
freeze) find_server && kill -STOP "${server[@]}" ;;
thaw) process java | xargs -r kill -CONT ;;
corrupt-log | empty-log | corrupt-snapshots | raise-epoch | give-to-root | fill) offline "${action//-/_}" ;;
give-to-user) chown --recursive 1000:1000 "$folder" && chmod 777 "$folder" ;;
remove-agent) offline rm "/var/lib/kubelet/pods/$uid/volumes/kubernetes.io~empty-dir/agent/zookeeper-agent" ;;
free) rm -f "$folder/filler" ;;
epoch) cat "$folder/version-2/currentEpoch" ;;
moved-files) find "$folder" -path '*/version-2.corrupt-*' -type f -printf '%P\n' ;;
forget-repairs) rm -rf "$folder"/{version-2,conf}.corrupt-* "$folder/zookeeper-repair" ;;
*) fail "unknown action" ;;
esac
