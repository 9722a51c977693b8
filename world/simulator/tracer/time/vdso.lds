/* Lays vdso.c out as the kernel does its own: one segment, in which each address equals its offset in the file. */

PHDRS {
  image PT_LOAD FILEHDR PHDRS FLAGS(5);
  dynamic PT_DYNAMIC FLAGS(4);
}

SECTIONS {
  . = SIZEOF_HEADERS;
  .tables : { *(.note*) } :image
  .hash : { *(.hash) }
  .gnu.hash : { *(.gnu.hash) }
  .dynsym : { *(.dynsym) }
  .dynstr : { *(.dynstr) }
  .gnu.version : { *(.gnu.version) }
  .gnu.version_d : { *(.gnu.version_d) }
  .dynamic : { *(.dynamic) } :image :dynamic
  .text : { *(.rodata*) *(.text*) } :image
  /DISCARD/ : { *(.eh_frame*) *(.comment) }
}

/* Programs ask for the first on x86-64, and for the second on aarch64. */
VERSION {
  LINUX_2.6 { global: __vdso_*; local: *; };
  LINUX_2.6.39 { global: __kernel_*; };
}
