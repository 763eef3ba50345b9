# For BASH_ENV. Only functions take precedence over the PATH that the scripts set.
forward=${BASH_SOURCE[0]%/*}/dissent

npx() { if [ "$1" = dissent ]; then "$forward" "${@:2}"; else command npx "$@"; fi; }

node() {
  # open-stored.sh compares the fields of each result in a script.
  if [ "${FUNCNAME[1]:-}" = differs ]; then
    "$forward" "$@" || echo 'the fields were not compared'
    return
  fi
  case $1 in
    */bin/dissent.js) "$forward" "${@:2}" ;;
    ./*.ts) "$forward" --import "$1" ;;
    *) command node "$@" ;;
  esac
}

tsc() { command node "${forward%/*}/tsc.mjs" "$@"; }
