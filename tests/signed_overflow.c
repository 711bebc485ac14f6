/* signed_overflow.c - exits with status 0, unless UBSan stops it at its overflow. */
#include <limits.h>

int main(void)
{
    volatile int number = INT_MAX;
    number = number + 1;
    return 0;
}
