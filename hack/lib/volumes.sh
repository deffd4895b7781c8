#!/usr/bin/env bash
# Runs as root in a node of the test cluster, and gives each volume of the default StorageClass
# its declared size: the folder NAME is a mounted ext4 file system in the sparse file NAME.img.
#
#   volumes.sh supported   fail if the node cannot mount such a file
#   volumes.sh mount       mount the existing volumes, before the kubelet starts
#   volumes.sh serve       run the commands that the provisioner writes to the pipe "requests"
#   volumes.sh create FOLDER BYTES
#   volumes.sh delete FOLDER
set -euo pipefail
shopt -s nullglob

root=/var/local-path-provisioner

# A node's /dev has only the loop devices that existed when the node started.
prepare() {
  mkdir -p "$root"
  for minor in {0..127}; do
    [[ -e /dev/loop$minor ]] || mknod "/dev/loop$minor" b 7 "$minor"
  done
}

# The provisioner waits for NAME.img, so that name appears last. A journal would only cost time,
# because the kernel unmounts the volumes of a killed node cleanly.
create() {
  [[ ! -e $1.img ]] || return 0
  delete "$1"
  truncate --size "$2" "$1.new"
  mkfs.ext4 -q -b 4096 -i 16384 -m 0 -O ^has_journal,^resize_inode "$1.new"
  mkdir "$1"
  mount --options loop "$1.new" "$1"
  rmdir "$1/lost+found" # Members could not read it, because fsGroup does not apply to hostPath volumes.
  chmod 0777 "$1"
  mv "$1.new" "$1.img"
}

delete() {
  ! mountpoint --quiet "$1" || umount --lazy "$1"
  rm -rf "$1" "$1.new" "$1.img"
}

case $1 in
supported)
  prepare
  create "$root/trial" 8M
  delete "$root/trial"
  ;;
mount)
  prepare
  [[ -p $root/requests ]] || mkfifo "$root/requests"
  for image in "$root"/*.img; do
    mountpoint --quiet "${image%.img}" || mount --options loop,X-mount.mkdir "$image" "${image%.img}"
  done
  ;;
serve)
  while read -r action folder bytes; do
    bash "$0" "$action" "$folder" "$bytes" </dev/null || echo "cannot $action $folder" >&2
  done <>"$root/requests"
  ;;
create | delete) "$@" ;;
*) echo "unknown action $1" >&2 && exit 1 ;;
esac
