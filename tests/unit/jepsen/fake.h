/* fake.h - defines the replacement of a function that the linker's --wrap redirects. */
#ifndef TESTS_UNIT_JEPSEN_FAKE_H
#define TESTS_UNIT_JEPSEN_FAKE_H

#define FAKE(type, name, ...)                                                                      \
    type fake_##name(__VA_ARGS__) __asm__("__wrap_" #name);                                        \
    type fake_##name(__VA_ARGS__)

#endif
