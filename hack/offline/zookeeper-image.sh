#!/usr/bin/env bash
# Prints the path of an archive with a ZooKeeper image of the layout and name
# of the official one, made when it is missing: for hosts where no registry
# answers. All versions share one layer, a Debian with a Java runtime.
#
#   hack/offline/zookeeper-image.sh VERSION|shell
#
# "shell" is that layer alone, for the volume provisioner.
# shellcheck source=hack/lib/lib.sh
source "$(dirname "$0")/../lib/lib.sh"

files() { find "$LIB/zookeeper" "$LIB/zookeeper-jars.sh" "$OFFLINE"/{debian,zookeeper-image}.sh -type f | sort; }

java_layer() {
  local root
  root=$("$OFFLINE/debian.sh" java)
  log "packing the Java layer"
  cp -al "$root" "$1/root"
  # Changed files are replaced, not edited: the others are links into the cache.
  sed '/^zookeeper:/d; $a zookeeper:x:1000:1000::/home/zookeeper:/bin/bash' "$root/etc/passwd" >"$1/passwd"
  sed '/^zookeeper:/d; $a zookeeper:x:1000:' "$root/etc/group" >"$1/group"
  mv "$1/passwd" "$1/group" "$1/root/etc/"
  mkdir -p "$1/root/opt/java" "$1/root/home/zookeeper"
  chown 1000:1000 "$1/root/home/zookeeper"
  ln -s "/usr/lib/jvm/java-17-openjdk-amd64" "$1/root/opt/java/openjdk"
  layer "$1/root" "$1/layer.tar" --exclude=./dev/* --exclude=./proc/*
  rm -rf "$1/root"
}

zookeeper_layer() {
  local version=$1 root=$2 home jars logging=logback.xml
  [[ $version != 3.[567].* ]] || logging=log4j.properties
  home=$root/apache-zookeeper-$version-bin
  jars=$("$LIB/zookeeper-jars.sh" "$version")
  mkdir -p "$home" "$root"/{conf,data,datalog,logs}
  cp -r "$LIB/zookeeper/bin" "$jars" "$home/"
  mkdir "$home/conf"
  cp "$LIB/zookeeper/conf/$logging" "$home/conf/"
  cp "$LIB/zookeeper/conf/$logging" "$root/conf/"
  cp "$LIB/zookeeper/docker-entrypoint.sh" "$root/"
  chown -R 0:0 "$root"
  chown -R 1000:1000 "$root"/{conf,data,datalog,logs}
}

image_config() {
  local home=/apache-zookeeper-$1-bin
  cat <<CONFIG
{"Env":["PATH=/opt/java/openjdk/bin:/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin:$home/bin",
"JAVA_HOME=/opt/java/openjdk","LANG=C.UTF-8",
"ZOO_CONF_DIR=/conf","ZOO_DATA_DIR=/data","ZOO_DATA_LOG_DIR=/datalog","ZOO_LOG_DIR=/logs","ZOOCFGDIR=/conf",
"ZOO_TICK_TIME=2000","ZOO_INIT_LIMIT=5","ZOO_SYNC_LIMIT=2","ZOO_AUTOPURGE_PURGEINTERVAL=0",
"ZOO_AUTOPURGE_SNAPRETAINCOUNT=3","ZOO_MAX_CLIENT_CNXNS=60","ZOO_STANDALONE_ENABLED=true","ZOO_ADMINSERVER_ENABLED=true"],
"WorkingDir":"$home","Entrypoint":["/docker-entrypoint.sh"],"Cmd":["zkServer.sh","start-foreground"],
"ExposedPorts":{"2181/tcp":{},"2888/tcp":{},"3888/tcp":{},"8080/tcp":{}},
"Volumes":{"/data":{},"/datalog":{},"/logs":{}}}
CONFIG
}

make_image() {
  local version=$1 folder=$2
  if [[ $version == shell ]]; then
    pack_image "$folder/image.tar" localhost/zookeeper-operator/shell:1 \
      '{"Env":["PATH=/usr/sbin:/usr/bin:/sbin:/bin"],"Cmd":["/bin/bash"]}' "$java/layer.tar"
    return
  fi
  log "packing zookeeper:$version"
  mkdir "$folder/root"
  zookeeper_layer "$version" "$folder/root"
  layer "$folder/root" "$folder/layer.tar"
  pack_image "$folder/image.tar" "docker.io/library/zookeeper:$version" "$(image_config "$version")" "$java/layer.tar" "$folder/layer.tar"
  rm -rf "$folder/root" "$folder/layer.tar"
}

(($# == 1)) || die "usage: hack/offline/zookeeper-image.sh VERSION|shell"
java=$CACHE/images/java-$(key "$OFFLINE/zookeeper-image.sh" "$OFFLINE/debian.sh")
keep "$java" java_layer
mapfile -t inputs < <(files)
image=$CACHE/images/zookeeper-$1-$(key "${inputs[@]}")
keep "$image" make_image "$1"
echo "$image/image.tar"
