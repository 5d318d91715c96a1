# Starts a program from this checkout. Usage: `exec sh bin/start.sh NAME COMPILED ARGUMENT …`
# Runs NAME from the bundle (`npm run bundle`) if the bundle is newer than all sources. Otherwise runs the file
# COMPILED, so that a stale bundle is never used.
root="$(readlink -f "$0")"
root="${root%/bin/*}"
bundled="$root/build/lib/$1.js"
program="$root/$2"
shift 2
if [ -e "$bundled" ]; then
  newer="$(find "$root"/packages/*/src "$root"/agents/*/src "$root/packages/web/browser/src" "$root/libexec" "$root/package-lock.json" \
    -newer "$root/build/package.json" -print -quit)"
  [ -n "$newer" ] || program="$bundled"
fi
exec node "$program" "$@"
