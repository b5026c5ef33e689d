#!/bin/sh
# Makes Debian's unpacked Wine run in the current directory, with the C library that was unpacked beside it.
set -eu

libraries=$PWD/usr/lib/x86_64-linux-gnu
programs=$PWD/usr/lib/wine

# Wine finds its files relative to the running program, which is the dynamic loader here.
cp "$libraries/ld-linux-x86-64.so.2" "$programs/ld.so"
mkdir bin
for name in wine wineserver; do
  # Wine starts its own processes by both names, such as wine and wine64.
  program=$programs/${name}64
  mv "$program" "$program.elf"
  cat >"$program" <<SCRIPT
#!/bin/sh
exec '$programs/ld.so' --argv0 '$program' --library-path '$libraries' '$program.elf' "\$@"
SCRIPT
  chmod +x "$program"
  ln -sf "$program" "$programs/$name"
  ln -s "$program" "bin/$name"
done

# The server looks for its code pages in share/wine/wine.
ln -s . usr/share/wine/wine

# Installing libwine would copy this library, and mark it as a part of Wine.
zlib=$libraries/wine/x86_64-windows/zlib1.dll
cp usr/x86_64-w64-mingw32/lib/zlib1.dll "$zlib"
printf 'Wine builtin DLL' | dd of="$zlib" bs=32 seek=2 conv=notrunc,sync status=none
