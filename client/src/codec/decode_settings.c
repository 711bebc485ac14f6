/*
 * decode_settings.c - the reply that has the ledger's settings: see decode.h.
 */
#include "decode.h"
#include "decode_parts.h"
#include "holdfast/v1/ledger.pb-c.h"

static void fill_items(hf_settings *settings, const Holdfast__V1__GetSettingsResponse *message)
{
    struct arena *arena = object_arena(settings);
    hf_setting *items = arena_zalloc_array(arena, message->n_settings, sizeof(*items));
    for (size_t i = 0; i < message->n_settings; i++) {
        const Holdfast__V1__Setting *setting = message->settings[i];
        items[i] = (hf_setting){
            .name = decode_text(arena, setting->name),
            .kind = (hf_setting_kind)setting->kind,
            .value = setting->value,
            .default_value = setting->default_value,
            .least = setting->least,
            .most = setting->most,
            .zero = decode_text(arena, setting->zero),
            .about = decode_text(arena, setting->about),
        };
    }
    settings->items = items;
    settings->count = message->n_settings;
    settings->actor = decode_text(arena, message->actor);
    settings->changed_at_ms = decode_timestamp_ms(message->changed_at);
}

static hf_verdict decode(void *object, struct bytes reply, uint32_t attempts, struct error *error)
{
    hf_settings *settings = object;
    struct scratch scratch;
    const Holdfast__V1__GetSettingsResponse *message =
        decode_unpack(&scratch, &holdfast__v1__get_settings_response__descriptor, reply, error);
    settings->verdict = message != NULL ? HF_OK : HF_VERDICT_UNSPECIFIED;
    if (message != NULL) {
        fill_items(settings, message);
        settings->log_index = message->log_index;
        settings->age_ms = decode_duration_ms(message->age);
    }
    arena_free(&scratch.arena);
    settings->message = hf_verdict_text(settings->verdict);
    settings->attempts = attempts;
    return settings->verdict;
}

static void fail(void *object, const struct reply_failure *failure)
{
    hf_settings *settings = object;
    settings->verdict = failure->verdict;
    settings->message = arena_copy_string(object_arena(object), failure->message);
    settings->attempts = failure->attempts;
    settings->actor = "";
    settings->count = 0;
}

const struct reply_shape REPLY_SETTINGS = {sizeof(hf_settings), true, decode, fail,
                                           .says_resent = false};
