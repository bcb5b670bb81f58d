#!/bin/sh
# The C compiler for the package rquickjs-sys, which has no other way to change the engine. Before
# each build, that package copies quickjs.c afresh to cargo's output folder, where it is patched.
set -eu

engine=$(dirname "$0")
for word; do
    case $word in
    */quickjs.c)
        patch --quiet --forward --fuzz=0 "$word" "$engine/quickjs.patch"
        set -- -I"$(dirname "$word")" "$@"
        ;;
    esac
done
# Rust uses these features of WebAssembly by default, but clang 14 does not.
exec clang -mbulk-memory -mnontrapping-fptoint -msign-ext -I"$engine" "$@"
