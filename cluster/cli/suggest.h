/*
 * suggest.h - what may stand at the cursor of a command line: `holdfast --complete WORD...`, which
 * the scripts in shell/ call for bash and zsh.
 */
#ifndef CLUSTER_SUGGEST_H
#define CLUSTER_SUGGEST_H

/* argv: the words after "holdfast", the last one as far as it has been typed, perhaps "". Prints a
 * line for each candidate, with a tab and a few words about it; the line ":files" stands for the
 * shell's own names of files. */
int suggest(int argc, char **argv);

#endif
