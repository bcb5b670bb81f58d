AC_INIT([tool], [1])
AC_PROG_CC
AC_CHECK_FUNCS([strdup fork popen])
AC_CHECK_LIB([resolv], [ns_get16], [AC_DEFINE([HAVE_NATIVE_LIBRARY], [1], [Part of glibc])])
AC_SEARCH_LIBS([crc32], [z])
AC_RUN_IFELSE([AC_LANG_PROGRAM([], [return sizeof(long);])], [], [long_bytes=$?])
AC_DEFINE_UNQUOTED([LONG_BYTES], [$long_bytes], [From a test program])
AC_CONFIG_HEADERS([config.h])
AC_CONFIG_FILES([Makefile])
AC_OUTPUT
