#!/bin/sh
# generate.sh PROTOC PLUGIN SOURCE_ROOT WELL_KNOWN OUT_DIR PACKAGE_DIR NAME
# Runs protoc-c on PACKAGE_DIR/NAME.proto. Meson can declare outputs only in OUT_DIR itself, but sources include
# PACKAGE_DIR/NAME.pb-c.h. That header therefore only includes the declared one. With a copy, Ninja would not know that
# the header changes, and would leave stale objects until the next build.
set -eu
"$1" --plugin=protoc-gen-c="$2" -I"$3" -I"$4" --c_out="$5" "$6/$7.proto"
mv "$5/$6/$7.pb-c.c" "$5/$6/$7.pb-c.h" "$5/"
parent=$(echo "$6" | sed 's|[^/][^/]*|..|g')
echo "#include \"$parent/$7.pb-c.h\"" >"$5/$6/$7.pb-c.h"
