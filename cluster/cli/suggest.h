/*
 * suggest.h - shell completion. The bash and zsh scripts in shell/ get their candidates by running
 * `holdfast --complete WORD...`.
 */
#ifndef CLUSTER_SUGGEST_H
#define CLUSTER_SUGGEST_H

/* Prints the completion candidates, and returns the exit code. argv holds the words after
 * "holdfast". The last word is the one being completed, and may be empty. Each output line has a
 * candidate, a tab and a short description. The line ":files" asks the shell to complete file
 * names. */
int suggest(int argc, char **argv);

#endif
