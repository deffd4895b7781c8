#!/usr/bin/env bash
# Fails when a module that is linked into what is shipped has no licence that lets
# anybody use and pass it on, as the text of its licence says.
#
#   hack/lib/licences.sh [texts]
#
# "texts" prints the licences and notices, which have to go with the programs.
# shellcheck source=hack/lib/lib.sh
source "$(dirname "$0")/lib.sh"
cd "$ROOT"

# licence FOLDER prints the name of the licence of a module, empty for an unknown one.
licence() {
  local file text
  for file in "$1"/{LICENSE,LICENCE,COPYING}*; do
    [[ -f $file ]] || continue
    text=$(tr -s '[:space:]' ' ' <"$file")
    case $text in
    *'Apache License Version 2.0'* | *'Apache License, Version 2.0'*) echo Apache-2.0 ;;
    *'Permission is hereby granted, free of charge, to any person obtaining a copy'*) echo MIT ;;
    *'Redistribution and use in source and binary forms, with or without modification, are permitted'*) echo BSD ;;
    *'Permission to use, copy, modify, and'*'distribute this software for any purpose with or without fee is hereby granted'*) echo ISC ;;
    *) continue ;;
    esac
    return
  done
}

# modules prints path and folder of each module that is linked, for any system.
modules() {
  local system
  for system in linux darwin windows; do
    GOOS=$system go list -deps -f '{{with .Module}}{{if not .Main}}{{.Path}} {{.Dir}}{{end}}{{end}}' ./cmd/... || return
  done | LC_ALL=C sort -u
}

# texts NAME FOLDER prints the licences and notices of a module.
texts() {
  local file
  for file in "$2"/{LICENSE,LICENCE,COPYING,NOTICE,PATENTS}*; do
    [[ ! -f $file ]] || printf '==== %s: %s\n\n%s\n\n' "$1" "${file##*/}" "$(<"$file")"
  done
}

linked=$(modules)
unknown=()
while read -r module folder; do
  [[ -n $(licence "$folder") ]] || unknown+=("$module")
done <<<"$linked"
((${#unknown[@]} == 0)) || die "read the licences of these modules, which hack/lib/licences.sh does not know: ${unknown[*]}"
[[ ${1:-} == texts ]] || exit 0
texts zookeeper-operator "$ROOT"
texts Go "$(go env GOROOT)"
while read -r module folder; do
  texts "$module" "$folder"
done <<<"$linked"
