/*
 * query_settings.c - GetSettings, which returns each setting's value together with its default,
 * range and description from ledger_setting_table.
 */
#include "ledger/settings.h"
#include "query_parts.h"
#include "requests/proto_time.h"
#include "requests/reply.h"

static_assert((int)SETTING_DURATION == (int)HOLDFAST__V1__SETTING__KIND__DURATION &&
                  (int)SETTING_NUMBER == (int)HOLDFAST__V1__SETTING__KIND__NUMBER &&
                  (int)SETTING_SWITCH == (int)HOLDFAST__V1__SETTING__KIND__SWITCH,
              "the kinds must match the API's");

bool query_run_get_settings(struct query_run *run, const void *)
{
    Holdfast__V1__GetSettingsResponse response = HOLDFAST__V1__GET_SETTINGS_RESPONSE__INIT;
    Holdfast__V1__Setting settings[LEDGER_SETTING_COUNT];
    Holdfast__V1__Setting *pointers[LEDGER_SETTING_COUNT];
    Google__Protobuf__Timestamp changed_at;
    struct settings_record record;
    char actor[LIMIT_TEXT_BYTES + 1] = "";
    if (!ledger_get_settings(run->ledger, &record, run->error)) {
        return false;
    }
    for (unsigned i = 0; i < LEDGER_SETTING_COUNT; i++) {
        const struct ledger_setting *setting = &ledger_setting_table[i];
        holdfast__v1__setting__init(&settings[i]);
        settings[i].name = (char *)setting->name;
        settings[i].kind = (Holdfast__V1__Setting__Kind)setting->kind;
        settings[i].value = *ledger_setting_value(&record.settings, i);
        settings[i].default_value = setting->default_value;
        settings[i].least = setting->least;
        settings[i].most = setting->most;
        /* `zero` is a text that explains the value 0. It is NULL if 0 is not allowed. */
        settings[i].zero = (char *)(setting->zero != NULL ? setting->zero : "");
        settings[i].about = (char *)setting->about;
        pointers[i] = &settings[i];
    }
    if (record.actor.len != 0) {
        memcpy(actor, record.actor.data, record.actor.len);
    }
    response.n_settings = LEDGER_SETTING_COUNT;
    response.settings = pointers;
    response.changed_at = proto_time_to(&changed_at, record.changed_ms);
    response.actor = actor;
    response.log_index = run->applied_index;
    response.age = run->age;
    reply_pack(run->response, &response.base);
    return true;
}
