/* manual_page.h - locates a page of the installed manual, for messages that cite it. */
#ifndef BASE_MANUAL_PAGE_H
#define BASE_MANUAL_PAGE_H

/* The size leaves room for the rest of the message in a struct error. */
struct manual_page {
    char text[160];
    bool is_installed;
};

/* `page` is a path such as "docs/operating/disks.md". Returns its absolute path in the installation
 * or the clone that the running program belongs to. If the page is not there, or its path is too
 * long, returns "the manual's docs/operating/disks.md". Preserves errno.
 *
 * A message that is read on another machine uses the second form directly. */
struct manual_page manual_page(const char *page);

#endif
