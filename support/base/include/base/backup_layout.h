/*
 * backup_layout.h - what stands where in a backup: `holdfast backup` writes it, `holdfastd
 * --restore` reads it.
 *
 *   BACKUP/backup   what it is, and the sum of each file; written last
 *   BACKUP/state/   the files of the state's database
 */
#ifndef BASE_BACKUP_LAYOUT_H
#define BASE_BACKUP_LAYOUT_H

#define BACKUP_DESCRIPTION "backup"
#define BACKUP_STATE       "state"

#endif
