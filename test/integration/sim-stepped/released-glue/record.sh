#!/usr/bin/env bash
# Records the starters that `init` of a release writes, with their glue, in RELEASE.tar.gz.
# Users keep their copies, so never record a release again.
# usage: record.sh RELEASE CHECKOUT
set -eu
archive="$(cd "$(dirname "$0")" && pwd)/$1.tar.gz"
dissent="$(cd "$2" && pwd)/bin/dissent.js"
folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
for glue in typescript-async python python-async go-async rust rust-tokio; do
  mkdir "$folder/$glue"
  (cd "$folder/$glue" && node "$dissent" init --stepped "$glue" && rm ./*.schema.json)
done
tar --sort=name --owner=0 --group=0 --numeric-owner --mtime=@0 -czf "$archive" -C "$folder" .
