/*
 * backup_layout.h - the file names in a backup directory, which `holdfast backup` writes and
 * `holdfastd --restore` reads.
 *
 *   BACKUP/backup   the description, with each file's checksum; written last
 *   BACKUP/state/   the files of the state database
 */
#ifndef BASE_BACKUP_LAYOUT_H
#define BASE_BACKUP_LAYOUT_H

#define BACKUP_DESCRIPTION "backup"
#define BACKUP_STATE       "state"

#endif
