/*
 * jwt_seeds.c - key sets, tokens that somebody else has signed, and what tokens say.
 */
#include "seeds.h"

void write_seeds(void)
{
    static const char *const texts[] = {
        "{\"keys\":[{\"kty\":\"oct\",\"alg\":\"HS256\",\"kid\":\"a\",\"use\":\"sig\","
        "\"k\":\"QUFBQUFBQUFBQUFBQUFBQUFBQUFBQUFBQUFBQUFBQUE\"},{\"kty\":\"EC\",\"alg\":\"ES256\","
        "\"kid\":\"b\",\"crv\":\"P-256\",\"x\":\"AAAA\",\"y\":\"AAAA\"},{\"kty\":\"RSA\","
        "\"alg\":\"RS256\",\"kid\":\"c\",\"n\":\"AAAA\",\"e\":\"AQAB\"}]}",
        "eyJhbGciOiJIUzI1NiIsImtpZCI6ImgifQ.eyJzdWIiOiJib2IifQ.AAAA",
        "eyJhbGciOiJub25lIn0.eyJzdWIiOiJib2IifQ.",
        ("{\"sub\":\"bob\",\"exp\":2000000100,\"nbf\":1999999999.5,\"iss\":\"login\","
         "\"aud\":[\"stock\"],\"roles\":[\"tills\",\"north\"]}"),
        "{\"sub\":\"bob\",\"exp\":2000000100,\"iss\":\"login\",\"aud\":\"stock\",\"roles\":\"a\"}",
    };
    for (size_t i = 0; i < sizeof texts / sizeof texts[0]; i++) {
        write_seed(bytes_of_string(texts[i]));
    }
}
