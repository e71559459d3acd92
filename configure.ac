AC_PREREQ([2.71])
AC_INIT([jsl], [0.6.0], [], [jsl])
AC_CONFIG_SRCDIR([include/jsl/election.h])
AC_CONFIG_AUX_DIR([build-aux])
AC_CONFIG_MACRO_DIRS([m4])
AC_CONFIG_HEADERS([config.h])
AM_INIT_AUTOMAKE([1.16 foreign subdir-objects no-dist-gzip dist-xz -Wall -Werror -Wno-portability])
AM_SILENT_RULES([yes])

# libtool current:revision:age -- see "Versions" in doc/internals/releasing.md.
AC_SUBST([LIBJSL_VERSION_INFO], [5:0:5])

AC_USE_SYSTEM_EXTENSIONS
AC_PROG_CC
AC_PROG_CXX
AM_PROG_AR
# Debian's default. Without it, libtool links each program of the build tree again when it first runs.
LDFLAGS="-Wl,--enable-new-dtags $LDFLAGS"
LT_INIT([disable-static])
PKG_PROG_PKG_CONFIG
PKG_INSTALLDIR

# What libjsl itself needs; keep lib/libjsl.pc.in and debian/control in step.
PKG_CHECK_MODULES([EVENT], [libevent_core >= 2.1])
PKG_CHECK_MODULES([PROTOBUF_C], [libprotobuf-c >= 1.3])
PKG_CHECK_MODULES([CRYPTO], [libssl >= 3.0 libcrypto >= 3.0])
# protobuf-c 1.5 deprecates protoc-c; its plugin for protoc replaces it.
AS_IF([command -v protoc-gen-c >/dev/null], [protoc=protoc], [protoc=])
JSL_PROG([PROTOC_C], [$protoc protoc-c], [protobuf-c-compiler])
# Generates code from proto/fields.toml, and the manual pages of the headers.
JSL_PROG([PYTHON], [python3], [python3])
AS_IF([! "$PYTHON" -c 'import tomllib' 2>/dev/null],
  [AC_MSG_ERROR([$PYTHON is older than Python 3.11; set PYTHON to a newer one])])

# What the programs need beyond that.
PKG_CHECK_MODULES([JANSSON], [jansson >= 2.13])
PKG_CHECK_MODULES([CURL], [libcurl >= 7.85])
PKG_CHECK_MODULES([ZIP], [libzip >= 1.7])
PKG_CHECK_MODULES([EXPAT], [expat >= 2.4])
PKG_CHECK_MODULES([YAML], [yaml-0.1 >= 0.2])
PKG_CHECK_MODULES([ZLIB], [zlib >= 1.2.11])
AC_CHECK_LIB([unistring], [u8_normalize], [AC_SUBST([UNISTRING_LIBS], [-lunistring])],
  [AC_MSG_ERROR([libunistring is missing; on Debian, install libunistring-dev])])
PKG_CHECK_MODULES([SECCOMP], [libseccomp >= 2.5])
PKG_CHECK_MODULES([PAGER], [liblz4 >= 1.9 libcrypto >= 3.0])
PKG_CHECK_MODULES([ARCHIVE], [libarchive >= 3.6 libzstd >= 1.4])
# Only a test and a benchmark use the HTTP server of libevent.
PKG_CHECK_MODULES([EVHTTP], [libevent_extra >= 2.1])
# Only examples/kv.c and its benchmark use LMDB.
PKG_CHECK_MODULES([LMDB], [lmdb >= 0.9], [have_lmdb=yes], [have_lmdb=no])
AM_CONDITIONAL([HAVE_LMDB], [test "x$have_lmdb" = xyes])
JSL_PROG([JAVAC], [javac], [default-jdk-headless])
JSL_PROG([JAR], [jar], [default-jdk-headless])
JSL_PROG([BWRAP], [bwrap], [bubblewrap])

# The gateway reads the editor of the web page at run time, so the build does not need it.
AC_ARG_WITH([codemirror-dir],
  [AS_HELP_STRING([--with-codemirror-dir=DIR],
    [CodeMirror 5 for the web page is in DIR @<:@/usr/share/javascript/codemirror@:>@])],
  [], [with_codemirror_dir=/usr/share/javascript/codemirror])
AS_CASE([$with_codemirror_dir], [/*], [],
  [AC_MSG_ERROR([--with-codemirror-dir needs an absolute path, not '$with_codemirror_dir'])])
AC_SUBST([codemirrordir], [$with_codemirror_dir])

# Without the library check, make check fails. With --enable-tests, configure fails.
AC_ARG_ENABLE([tests], [AS_HELP_STRING([--disable-tests], [do not build the tests])],
  [], [PKG_CHECK_EXISTS([check >= 0.15], [enable_tests=yes], [enable_tests="need check"])])
AS_IF([test "x$enable_tests" = xyes], [PKG_CHECK_MODULES([CHECK], [check >= 0.15])])
AM_CONDITIONAL([ENABLE_TESTS], [test "x$enable_tests" != xno])
AM_CONDITIONAL([LACKS_CHECK], [test "x$enable_tests" = "xneed check"])

JSL_ARG_MAVEN_PLUGIN
JSL_ARG_SYSTEMD
JSL_ARG_SANITIZE
JSL_ARG_FUZZ
JSL_WARNINGS([JSL_CFLAGS])
JSL_VERSION_SCRIPT

AC_CONFIG_FILES([Makefile lib/libjsl.pc])
AC_OUTPUT

AC_MSG_NOTICE([
    $PACKAGE $VERSION
        prefix:     $prefix
        compiler:   $CC $CFLAGS
        units:      $with_systemdsystemunitdir
        codemirror: $with_codemirror_dir
        plugin:     $enable_maven_plugin
        tests:      $enable_tests
        sanitize:   $enable_sanitize
        fuzz:       $enable_fuzz])
