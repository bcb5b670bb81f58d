/* A machine without a network: no socket can be made. Builds then succeed although they include a
 * server or client beside the tool, as that of HMMER does. */

#include "runtime.h"
#include <arpa/inet.h>
#include <sys/socket.h>

WEAK int socket(int, int, int) { return fail(EAFNOSUPPORT); }
WEAK int bind(int, const struct sockaddr *, socklen_t) { return fail(ENOTSOCK); }
WEAK int connect(int, const struct sockaddr *, socklen_t) { return fail(ENOTSOCK); }
WEAK int listen(int, int) { return fail(ENOTSOCK); }
WEAK int setsockopt(int, int, int, const void *, socklen_t) { return fail(ENOTSOCK); }

WEAK in_addr_t inet_addr(const char *text) {
    struct in_addr address;
    return inet_aton(text, &address) ? address.s_addr : (in_addr_t)-1;
}

WEAK char *inet_ntoa(struct in_addr address) {
    static char text[INET_ADDRSTRLEN];
    inet_ntop(AF_INET, &address, text, sizeof text);
    return text;
}
