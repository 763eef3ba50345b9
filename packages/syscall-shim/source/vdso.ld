/* One segment without relocations. */
INCLUDE vdso-version.ld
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
