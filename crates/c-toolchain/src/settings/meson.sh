# Adds our cross file to `meson setup`, because Meson has no variable for it.

meson=$(PATH=$MANYHANDS_NATIVE_PATH; command -v meson) || {
    echo "meson is not installed" >&2
    exit 127
}
case ${1-} in
setup) shift ;;
compile | configure | devenv | dist | env2mfile | format | help | init | install | introspect | \
    rewrite | subprojects | test | wrap | --help | -h | --internal | --version | -v)
    exec "$meson" "$@"
    ;;
esac
# Without a command, Meson also sets up a build.
exec "$meson" setup --cross-file "${0%/*}/../meson.ini" "$@"
