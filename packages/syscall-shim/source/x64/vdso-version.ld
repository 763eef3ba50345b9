/* The symbol version that C libraries and Go look for. */
VERSION { LINUX_2.6 { global: __vdso_*; local: *; }; }
