//! What the program `python` is made of: the files in C with their flags, and the library.
//!
//! The lists follow Makefile.pre.in and Modules/Setup.*.in of CPython 3.13.

/// Flags of every file. Paths are relative to the folder of the build.
pub(super) const FLAGS: &str = "-w -DNDEBUG -fno-strict-overflow -Wno-int-conversion \
    -Iruntime -Icpython/Include -Icpython/Include/internal -Izlib -Ibzip2 -Isqlite/sqlite3";

/// Files of one folder that are compiled alike.
#[derive(Debug)]
pub(super) struct Group {
    pub(super) folder: &'static str,
    pub(super) flags: &'static str,
    /// Names without `.c`.
    pub(super) files: &'static str,
}

/// Each volunteer compiles all code once, so what is rarely hot is made small (`-Os`). The largest
/// files come first, so that no core is left alone with one at the end.
pub(super) const GROUPS: [Group; 14] = [
    Group {
        folder: "sqlite/sqlite3",
        flags: "-Os -DSQLITE_THREADSAFE=0 -DSQLITE_OMIT_LOAD_EXTENSION -DSQLITE_OMIT_WAL \
            -DSQLITE_TEMP_STORE=3 -DSQLITE_ENABLE_MATH_FUNCTIONS",
        files: "sqlite3",
    },
    Group {
        folder: "cpython/Objects",
        flags: "-DPy_BUILD_CORE",
        files: "unicodeobject typeobject abstract boolobject bytearrayobject bytes_methods \
            bytesobject call capsule cellobject classobject codeobject complexobject descrobject \
            dictobject enumobject floatobject frameobject funcobject genobject iterobject \
            listobject longobject methodobject moduleobject object obmalloc odictobject \
            rangeobject setobject sliceobject structseq tupleobject unicodectype weakrefobject",
    },
    Group {
        folder: "cpython/Objects",
        flags: "-Os -DPy_BUILD_CORE",
        files: "exceptions fileobject genericaliasobject memoryobject namespaceobject \
            picklebufobject typevarobject unionobject",
    },
    Group {
        folder: "cpython/Python",
        flags: "-DPy_BUILD_CORE",
        files: "ceval bltinmodule ceval_gil dtoa errors formatter_unicode frame gc gc_gil getargs \
            hashtable marshal modsupport pyhash pystate pystrtod specialize structmember",
    },
    Group {
        folder: "cpython/Python",
        flags: r#"-Os -DPy_BUILD_CORE -DDATE="" -DTIME="""#,
        files: "../Modules/getbuildinfo Python-ast Python-tokenize _warnings asdl assemble ast \
            ast_opt ast_unparse bootstrap_hash brc codecs compile context critical_section \
            crossinterp dynload_stub fileutils flowgraph future getcompiler getcopyright getopt \
            getplatform getversion hamt import importdl initconfig instruction_sequence \
            instrumentation interpconfig intrinsics legacy_tracing lock mysnprintf mystrtoul \
            object_stack optimizer parking_lot pathconfig perf_trampoline preconfig pyarena \
            pyctype pylifecycle pymath pystrcmp pystrhex pythonrun pytime qsbr suggestions \
            symtable sysmodule thread traceback tracemalloc",
    },
    Group {
        folder: "cpython/Parser",
        flags: "-Os -DPy_BUILD_CORE",
        files: "parser action_helpers myreadline peg_api pegen pegen_errors string_parser token \
            lexer/buffer lexer/lexer lexer/state tokenizer/file_tokenizer tokenizer/helpers \
            tokenizer/readline_tokenizer tokenizer/string_tokenizer tokenizer/utf8_tokenizer",
    },
    Group {
        folder: "cpython/Modules",
        flags: "-DPy_BUILD_CORE_BUILTIN",
        files: "_abc _bisectmodule _collectionsmodule _csv _functoolsmodule _heapqmodule _json \
            _operator _randommodule _sre/sre _statisticsmodule _struct arraymodule cmathmodule \
            itertoolsmodule mathmodule",
    },
    Group {
        folder: "cpython/Modules",
        flags: "-Os -DPy_BUILD_CORE_BUILTIN -Icpython/Modules/_hacl/include \
            -Icpython/Modules/expat",
        files: "_asynciomodule _blake2/blake2module _bz2module _codecsmodule _contextvarsmodule \
            _datetimemodule _elementtree _io/_iomodule _io/bufferedio _io/bytesio _io/fileio \
            _io/iobase _io/stringio _io/textio _localemodule _lsprof _opcode _pickle _queuemodule \
            _stat _suggestions _sysconfig _threadmodule _tracemalloc _typingmodule _weakref \
            _zoneinfo atexitmodule binascii cjkcodecs/_codecs_cn cjkcodecs/_codecs_hk \
            cjkcodecs/_codecs_iso2022 cjkcodecs/_codecs_jp cjkcodecs/_codecs_kr \
            cjkcodecs/_codecs_tw cjkcodecs/multibytecodec errnomodule faulthandler gcmodule \
            md5module posixmodule pyexpat rotatingtree selectmodule sha1module sha2module \
            sha3module signalmodule socketmodule symtablemodule timemodule unicodedata zlibmodule",
    },
    Group {
        folder: "cpython/Modules",
        flags: "-DPy_BUILD_CORE_BUILTIN -Icpython/Modules/_hacl/include",
        files: "_blake2/blake2b_impl _blake2/blake2s_impl _hacl/Hacl_Hash_MD5 _hacl/Hacl_Hash_SHA1 \
            _hacl/Hacl_Hash_SHA2 _hacl/Hacl_Hash_SHA3",
    },
    Group {
        folder: "cpython/Modules/_decimal",
        flags: "-Os -DPy_BUILD_CORE_BUILTIN -DCONFIG_32 -DANSI -Icpython/Modules/_decimal/libmpdec",
        files: "_decimal libmpdec/basearith libmpdec/constants libmpdec/context libmpdec/convolute \
            libmpdec/crt libmpdec/difradix2 libmpdec/fnt libmpdec/fourstep libmpdec/io \
            libmpdec/mpalloc libmpdec/mpdecimal libmpdec/mpsignal libmpdec/numbertheory \
            libmpdec/sixstep libmpdec/transpose",
    },
    Group {
        folder: "cpython/Modules/_sqlite",
        flags: "-Os -DPy_BUILD_CORE_BUILTIN",
        files: "blob connection cursor microprotocols module prepare_protocol row statement util",
    },
    Group {
        folder: "cpython/Modules/expat",
        flags: "-Os -Icpython/Modules/expat",
        files: "xmlparse xmlrole xmltok",
    },
    Group {
        folder: "zlib",
        flags: "-DHAVE_UNISTD_H",
        files: "adler32 compress crc32 deflate inffast inflate inftrees trees zutil",
    },
    Group {
        folder: "bzip2",
        flags: "-Os",
        files: "blocksort bzlib compress crctable decompress huffman randtable",
    },
];

/// Flags of our own files.
pub(super) const OWN_FLAGS: &str = "-std=gnu23 -DPy_BUILD_CORE";

/// Modules in C that have a function `PyInit_NAME`.
pub(super) const MODULES: &str = "_abc _ast _asyncio _bisect _blake2 _bz2 _codecs _codecs_cn \
    _codecs_hk _codecs_iso2022 _codecs_jp _codecs_kr _codecs_tw _collections _contextvars _csv \
    _datetime _decimal _elementtree _functools _heapq _imp _io _json _locale _lsprof _md5 \
    _multibytecodec _opcode _operator _pickle _queue _random _sha1 _sha2 _sha3 _signal _socket \
    _sqlite3 _sre _stat _statistics _string _struct _suggestions _symtable _sysconfig _thread \
    _tokenize _tracemalloc _typing _weakref _zoneinfo array atexit binascii cmath errno \
    faulthandler gc itertools math posix pyexpat select time unicodedata zlib";

/// Parts of the standard library that are left out: tests, and what needs a terminal, a screen or
/// an installation.
pub(super) const LEFT_OUT: &str = "__hello__.py __phello__ antigravity.py ctypes curses \
    ensurepip idlelib pydoc_data site-packages test tkinter turtle.py turtledemo venv";
