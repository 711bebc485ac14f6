/*
 * xlsx_seeds.c - the parts of small workbooks, in the form that xlsx_fuzz.c describes.
 */
#include "seeds.h"

#define UNDAMAGED "\0\0\0"
#define WORKBOOK(settings)                                                                         \
    "<workbook>" settings "<sheet name='Notes' r:id='b' state='hidden'/>"                          \
    "<sheet name='Stock' r:id='a'/></workbook>\0"
#define RELATIONSHIPS                                                                              \
    "<R><Relationship Id='a' Type='/worksheet' Target='1.xml'/>"                                   \
    "<Relationship Id='b' Type='/worksheet' Target='/xl/2.xml'/>"                                  \
    "<Relationship Type='/styles' Target='styles.xml'/>"                                           \
    "<Relationship Type='/sharedStrings' Target='strings.xml'/></R>\0"
#define STYLES                                                                                     \
    "<s><numFmt numFmtId='164' formatCode='00000'/>"                                               \
    "<numFmt numFmtId='165' formatCode='[$-409]d\\.m\\.yy h:mm'/>"                                 \
    "<numFmt numFmtId='166' formatCode='[Red]\"P\"#00\\-0.0#_ ;@'/>"                               \
    "<cellXfs><xf/><xf numFmtId='164'/><xf numFmtId='165'/><xf numFmtId='14'/>"                    \
    "<xf numFmtId='166'/></cellXfs></s>\0"
#define STRINGS                                                                                    \
    "<sst><si><t>sku</t></si><si><r><t>on_</t></r><r><t>hand</t></r><rPh><t>x</t></rPh></si>"      \
    "<si><t>A_x000D_\"B</t></si></sst>\0"
#define SHEET(rows)                                                                                \
    "<w><row r='2'><c r='B2' t='s'><v>0</v></c><c t='s'><v>1</v></c></row>" rows "</w>\0<w/>"
#define TABLE_AND_PACKAGE                                                                          \
    "\0<R><Relationship Type='/table' Target='../xl/table.xml'/></R>"                              \
    "\0<table ref='B2:C5' totalsRowCount='1'/>"                                                    \
    "\0<R><Relationship Type='/officeDocument' Target='xl/workbook.xml'/></R>"

void write_seeds(void)
{
    write_seed(BYTES_LITERAL(UNDAMAGED WORKBOOK("") RELATIONSHIPS STYLES STRINGS SHEET(
        "<row><c r='B3' s='4'><v>4171.5</v></c><c><v>1</v></c></row>"
        "<row><c r='C4'><v>2</v></c></row><row><c r='C5'><v>3</v></c></row>"
        "<mergeCell ref='B3:B4'/><mergeCell ref='D3:E9'/>") TABLE_AND_PACKAGE));
    write_seed(BYTES_LITERAL(UNDAMAGED WORKBOOK("") RELATIONSHIPS STYLES STRINGS SHEET(
        "<row><c r='B3' t='s'><v>2</v></c><c><v>1.2E1</v></c></row>"
        "<row r='9'><c r='B9' s='1'><v>417</v></c><c t='b'><v>1</v></c></row>")));
    write_seed(BYTES_LITERAL(
        UNDAMAGED WORKBOOK("<workbookPr date1904='1'/><calcPr fullCalcOnLoad='1'/>")
            RELATIONSHIPS STYLES STRINGS SHEET(
                "<row><c/><c t='inlineStr'><is><t>MUG</t></is></c><c><f>1</f><v>0</v></c></row>"
                "<row><c/><c s='2'><v>46000.5</v></c><c t='e'><v>#N/A</v></c></row>")));
}
