/* Comes before the source of a build system's check. These functions only return an error. They
 * exist so that a tool which calls them in any case still builds, but a tool that asks must learn
 * that they are missing. Nothing defines the new names, so such a check does not link. */

#ifndef __ASSEMBLER__
#pragma redefine_extname accept __manyhands_lacks_accept
#pragma redefine_extname accept4 __manyhands_lacks_accept4
#pragma redefine_extname bind __manyhands_lacks_bind
#pragma redefine_extname catopen __manyhands_lacks_catopen
#pragma redefine_extname chmod __manyhands_lacks_chmod
#pragma redefine_extname connect __manyhands_lacks_connect
#pragma redefine_extname dlclose __manyhands_lacks_dlclose
#pragma redefine_extname dlerror __manyhands_lacks_dlerror
#pragma redefine_extname dlopen __manyhands_lacks_dlopen
#pragma redefine_extname dlsym __manyhands_lacks_dlsym
#pragma redefine_extname fchmod __manyhands_lacks_fchmod
#pragma redefine_extname fchmodat __manyhands_lacks_fchmodat
#pragma redefine_extname fstatvfs __manyhands_lacks_fstatvfs
#pragma redefine_extname getsockopt __manyhands_lacks_getsockopt
#pragma redefine_extname listen __manyhands_lacks_listen
#pragma redefine_extname pclose __manyhands_lacks_pclose
#pragma redefine_extname popen __manyhands_lacks_popen
#pragma redefine_extname pthread_cancel __manyhands_lacks_pthread_cancel
#pragma redefine_extname recv __manyhands_lacks_recv
#pragma redefine_extname send __manyhands_lacks_send
#pragma redefine_extname setrlimit __manyhands_lacks_setrlimit
#pragma redefine_extname setsockopt __manyhands_lacks_setsockopt
#pragma redefine_extname shutdown __manyhands_lacks_shutdown
#pragma redefine_extname socket __manyhands_lacks_socket
#pragma redefine_extname statvfs __manyhands_lacks_statvfs
#pragma redefine_extname system __manyhands_lacks_system
#endif
