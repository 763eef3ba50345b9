#!/usr/bin/env bash
# Unpacks an archive for the GitHub Action, and adds it to the PATH of later steps: DISSENT_ARCHIVE,
# or else this version's download from the Action's repository, once its checksum matches.
set -euo pipefail

fail() {
  echo "dissent: $1" >&2
  exit 255
}

folder=$(mktemp -d "${RUNNER_TEMP:?}/dissent.XXXXXX")
archive=${DISSENT_ARCHIVE:-}
if [ -z "$archive" ]; then
  case $(uname -sm) in
    'Linux x86_64') platform=linux-x64 ;;
    'Linux aarch64') platform=linux-arm64 ;;
    'Darwin x86_64') platform=darwin-x64 ;;
    'Darwin arm64') platform=darwin-arm64 ;;
    *) fail "there is no archive for $(uname -sm); use a Linux or macOS runner" ;;
  esac
  version=$(sed -n 's/^  "version": "\(.*\)",$/\1/p' "$(dirname "$0")/../../package.json")
  name=dissent-$version-$platform.tar.gz
  # Inside another composite action, the context names the outer repository, but the path is right.
  repository=${DISSENT_REPOSITORY:-}
  if [[ ${GITHUB_ACTION_PATH:-} =~ /_actions/([^/]+/[^/]+)/ ]]; then repository=${BASH_REMATCH[1]}; fi
  for file in SHA256SUMS "$name"; do
    url=${GITHUB_SERVER_URL:?}/$repository/releases/download/v$version/$file
    curl --fail --silent --show-error --location --retry 3 --output "$folder/$file" --url "$url" ||
      fail "cannot download $url; use the tag of a public release, or the input 'archive'"
  done
  archive=$folder/$name
  if command -v sha256sum >/dev/null; then sum=$(sha256sum <"$archive"); else sum=$(shasum -a 256 <"$archive"); fi
  grep -qxF "${sum%% *}  $name" "$folder/SHA256SUMS" || fail "$name does not match its checksum"
fi
tar -xzf - -C "$folder" --strip-components 1 <"$archive"
echo "$folder/bin" >>"${GITHUB_PATH:?}"
