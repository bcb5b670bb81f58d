# Names gcc, and has the flags of a native build.

FLAGS = -O3 -g -march=native -pthread -I/usr/include

tool: tool.c config.h words.h libtwice.so
	gcc $(FLAGS) -static -Wl,-z,relro,--as-needed -o $@ tool.c -L. -ltwice -lz -lm
	strip $@

libtwice.so: twice.c
	gcc $(FLAGS) -fPIC -c twice.c
	gcc -shared -Wl,-soname,$@ -o $@ twice.o

words.h: generate.c
	gcc $(FLAGS) generate.c
	./a.out absent.txt $@; test $$? = 3
	./a.out words.txt $@

config.h:
	echo ZLIB_VERSION | gcc -E -include zlib.h - | grep -Fx "\"$$(pkg-config --modversion zlib)\""
	printf '#define LONG_BYTES __SIZEOF_LONG__\n#define HAVE_STRDUP\n' > $@
