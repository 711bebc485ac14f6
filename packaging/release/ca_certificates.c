/* A library that only the programs of the release tarball load.
 *
 * Their bundled OpenSSL looks for the system's CA certificates where Debian keeps them. On other
 * distributions, this points it to the system's own file before main() runs. */
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

static const char DEBIAN_DIRECTORY[] = "/usr/lib/ssl/certs";
static const char *const OTHER_FILES[] = {
    "/etc/ssl/certs/ca-certificates.crt",                /* Arch, Gentoo, distroless images */
    "/etc/pki/ca-trust/extracted/pem/tls-ca-bundle.pem", /* Fedora, RHEL */
    "/etc/pki/tls/certs/ca-bundle.crt",                  /* Amazon Linux */
    "/etc/ssl/ca-bundle.pem",                            /* SUSE */
};

__attribute__((constructor)) static void find_ca_certificates(void)
{
    if (getenv("SSL_CERT_FILE") != NULL || getenv("SSL_CERT_DIR") != NULL ||
        access(DEBIAN_DIRECTORY, F_OK) == 0) {
        return;
    }
    for (size_t i = 0; i < sizeof OTHER_FILES / sizeof OTHER_FILES[0]; i++) {
        if (access(OTHER_FILES[i], R_OK) == 0) {
            if (setenv("SSL_CERT_FILE", OTHER_FILES[i], 0) != 0) {
                perror("cannot set SSL_CERT_FILE");
            }
            return;
        }
    }
}
