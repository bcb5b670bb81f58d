#!/bin/sh
# The C compiler for the package rquickjs-sys, which has no other way to change the engine. Before
# each build, that package copies quickjs.c afresh to cargo's output folder, where it is patched.
set -eu

engine=$(dirname "$0")
for word; do
    case $word in
    */quickjs.c) patch --quiet --forward --fuzz=0 "$word" "$engine/quickjs.patch" ;;
    esac
done
exec clang -I"$engine" "$@"
