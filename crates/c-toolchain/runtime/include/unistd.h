/* Adds what the runtime defines. */

#pragma once
#include_next <unistd.h>

#ifdef __cplusplus
extern "C" {
#endif
unsigned alarm(unsigned);
ssize_t copy_file_range(int, off_t *, int, off_t *, size_t, unsigned);
int dup(int);
int dup2(int, int);
pid_t getppid(void);
uid_t getuid(void);
uid_t geteuid(void);
gid_t getgid(void);
gid_t getegid(void);

/* These are not defined. A library that names them compiles, and a program that needs them does
 * not link. */
pid_t fork(void);
int pipe(int[2]);
int execl(const char *, const char *, ...);
int execlp(const char *, const char *, ...);
int execv(const char *, char *const[]);
int execvp(const char *, char *const[]);
#ifdef __cplusplus
}
#endif
