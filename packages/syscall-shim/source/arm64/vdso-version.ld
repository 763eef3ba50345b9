/* The symbol version that C libraries and Go look for. */
VERSION { LINUX_2.6.39 { global: __kernel_*; local: *; }; }
