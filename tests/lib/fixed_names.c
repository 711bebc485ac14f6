/*
 * fixed_names.c - a preloaded resolver that never asks DNS. It knows the names ipv4.test, ipv6.test
 * and both.test.
 */
#include <dlfcn.h>
#include <netdb.h>
#include <string.h>

__attribute__((visibility("default"))) int getaddrinfo(const char *name, const char *service,
                                                       const struct addrinfo *hints,
                                                       struct addrinfo **found)
{
    static const struct {
        const char *name;
        const char *address;
    } records[] = {{"ipv4.test", "127.0.0.1"},
                   {"ipv6.test", "::1"},
                   {"both.test", "::1"},
                   {"both.test", "127.0.0.1"}};
    typeof(getaddrinfo) *real;
    *(void **)&real = dlsym(RTLD_NEXT, "getaddrinfo");
    struct addrinfo **end = found;
    for (size_t i = 0; i < sizeof records / sizeof *records; i++) {
        if (strcmp(name, records[i].name) == 0 &&
            real(records[i].address, service, hints, end) == 0) {
            while (*end != NULL) {
                end = &(*end)->ai_next;
            }
        }
    }
    return end != found ? 0 : EAI_NONAME;
}
