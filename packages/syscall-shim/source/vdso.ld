/* One segment without relocations, with the symbol version that C libraries and Go look for. */
VERSION { LINUX_2.6 { global: __vdso_*; local: *; }; }
ENTRY(lock_mutex)
PHDRS {
  image PT_LOAD FILEHDR PHDRS FLAGS(5);
  dynamic PT_DYNAMIC FLAGS(4);
}
SECTIONS {
  . = SIZEOF_HEADERS;
  .hash : { *(.hash) } :image
  .dynamic : { *(.dynamic) } :image :dynamic
  .text : { *(.text*) } :image
}
