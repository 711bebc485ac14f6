/*
 * user_record.c - validates, encodes and decodes grants, call limits, users and tokens.
 *
 *   grant   role u8, warehouse u32, sku_prefix, and if the role byte has HAS_CHANNEL set: channel
 *   limit   per_second, burst, at_once u32, method
 *   user    created, updated i64, actor, remark
 *           grant count u8, byte length of the grants u16, the grants
 *           token count u8, then for each token: hash, added i64, expires i64
 *           only if there are limits: limit count u8, byte length of the limits u16, the limits
 *   users   count u32, log index of the last change u64
 *   token   the user's name, which fills the rest of the record
 *
 * Every string except the name in a token record is stored as a u16 length followed by the bytes.
 */
#include "ledger/user.h"

#include <inttypes.h>

#include "ledger/command.h"
#include "record_parts.h"

/* ---- grants ---- */

enum { HAS_CHANNEL = 0x80 };

static bool check_channel(const struct ledger_grant *grant, struct error *error)
{
    if (grant->channel.len == 0) {
        return true;
    }
    if (!ledger_role_takes_channel(grant->role)) {
        return error_set(error, "only the roles SELL, RECORD and AVAILABILITY can be limited to a "
                                "channel; omit channel");
    }
    return (grant->channel.len <= LIMIT_CHANNEL_BYTES && bytes_is_text(grant->channel)) ||
           error_set(error, "channel must be at most %d bytes of UTF-8 without NUL",
                     LIMIT_CHANNEL_BYTES);
}

bool ledger_grant_check(const struct ledger_grant *grant, struct error *error)
{
    if (grant->role < LEDGER_ROLE_READ || grant->role > LEDGER_ROLE_AVAILABILITY) {
        return error_set(
            error,
            "role is %d: it must be AVAILABILITY, READ, SELL, RECORD, STOCK, BACKUP or ADMIN",
            (int)grant->role);
    }
    if ((grant->role == LEDGER_ROLE_ADMIN || grant->role == LEDGER_ROLE_BACKUP) &&
        (grant->warehouse != 0 || grant->sku_prefix.len != 0)) {
        return error_set(error, "the %s role cannot be restricted; omit sku_prefix and warehouse",
                         grant->role == LEDGER_ROLE_ADMIN ? "ADMIN" : "BACKUP");
    }
    return ledger_text_check("sku_prefix", grant->sku_prefix, error) && check_channel(grant, error);
}

void ledger_grant_write(struct buffer *out, const struct ledger_grant *grant)
{
    bool has_channel = grant->channel.len != 0;
    write_u8(out, (uint8_t)(grant->role | (has_channel ? HAS_CHANNEL : 0)));
    write_u32(out, grant->warehouse);
    write_bytes16(out, grant->sku_prefix);
    if (has_channel) {
        write_bytes16(out, grant->channel);
    }
}

static struct ledger_grant read_grant(struct reader *in)
{
    uint8_t head = read_u8(in);
    struct ledger_grant grant = {.role = (enum ledger_role)(head & ~HAS_CHANNEL)};
    grant.warehouse = read_u32(in);
    grant.sku_prefix = read_bytes16(in);
    if ((head & HAS_CHANNEL) != 0) {
        grant.channel = read_bytes16(in);
        in->failed = in->failed || grant.channel.len == 0;
    }
    return grant;
}

bool ledger_grants_read(const struct ledger_grants *grants,
                        struct ledger_grant decoded[LIMIT_GRANTS])
{
    struct reader in = reader_of(grants->encoded);
    for (uint32_t i = 0; i < grants->count && i < LIMIT_GRANTS; i++) {
        decoded[i] = read_grant(&in);
    }
    return grants->count <= LIMIT_GRANTS && reader_finished(&in);
}

static unsigned grant_since(struct ledger_grant grant)
{
    switch (grant.role) {
    case LEDGER_ROLE_AVAILABILITY:
        return LEDGER_VERSION_AVAILABILITY_ROLE;
    case LEDGER_ROLE_RECORD:
        return LEDGER_VERSION_RECORD_ROLE;
    case LEDGER_ROLE_BACKUP:
        return LEDGER_VERSION_BACKUP_ROLE;
    default:
        return grant.channel.len != 0 ? LEDGER_VERSION_GRANT_CHANNEL : 0;
    }
}

unsigned ledger_grants_since(const struct ledger_grants *grants)
{
    struct reader in = reader_of(grants->encoded);
    unsigned since = 0;
    for (uint32_t i = 0; i < grants->count; i++) {
        unsigned needed = grant_since(read_grant(&in));
        since = needed > since ? needed : since;
    }
    return since;
}

bool ledger_grants_check(const struct ledger_grants *grants, struct error *error)
{
    struct ledger_grant decoded[LIMIT_GRANTS];
    if (grants->count > LIMIT_GRANTS) {
        return error_set(error, "too many grants: %" PRIu32 " (maximum per user: %d)",
                         grants->count, LIMIT_GRANTS);
    }
    if (!ledger_grants_read(grants, decoded)) {
        return error_set(error, "the grants are damaged");
    }
    for (uint32_t i = 0; i < grants->count; i++) {
        if (!ledger_grant_check(&decoded[i], error)) {
            return error_wrap(error, "grants[%" PRIu32 "]", i);
        }
    }
    return true;
}

/* ---- limits ---- */

static bool is_method(struct bytes name)
{
    bool valid = name.len <= METHOD_NAME_MAX_LEN;
    for (size_t i = 0; valid && i < name.len; i++) {
        valid = (name.data[i] >= 'a' && name.data[i] <= 'z') ||
                (name.data[i] >= 'A' && name.data[i] <= 'Z');
    }
    return valid;
}

bool ledger_limit_check(const struct ledger_limit *limit, struct error *error)
{
    if (!is_method(limit->method)) {
        return error_set(error, "method must be a method name, such as Reserve");
    }
    if (limit->per_second == 0 && limit->at_once == 0) {
        return error_set(error, "per_second and at_once are both 0; set at least one");
    }
    if (limit->burst != 0 && limit->per_second == 0) {
        return error_set(error, "burst requires per_second");
    }
    return (limit->per_second <= LIMIT_CALL_RATE && limit->burst <= LIMIT_CALL_RATE &&
            limit->at_once <= LIMIT_CALL_RATE) ||
           error_set(error, "per_second, burst and at_once must not exceed %d", LIMIT_CALL_RATE);
}

void ledger_limit_write(struct buffer *out, const struct ledger_limit *limit)
{
    write_u32(out, limit->per_second);
    write_u32(out, limit->burst);
    write_u32(out, limit->at_once);
    write_bytes16(out, limit->method);
}

bool ledger_limits_read(const struct ledger_limits *limits,
                        struct ledger_limit decoded[LIMIT_CALL_LIMITS])
{
    struct reader in = reader_of(limits->encoded);
    for (uint32_t i = 0; i < limits->count && i < LIMIT_CALL_LIMITS; i++) {
        decoded[i].per_second = read_u32(&in);
        decoded[i].burst = read_u32(&in);
        decoded[i].at_once = read_u32(&in);
        decoded[i].method = read_bytes16(&in);
    }
    return limits->count <= LIMIT_CALL_LIMITS && reader_finished(&in);
}

bool ledger_limits_check(const struct ledger_limits *limits, struct error *error)
{
    struct ledger_limit decoded[LIMIT_CALL_LIMITS];
    if (limits->count > LIMIT_CALL_LIMITS) {
        return error_set(error, "too many limits: %" PRIu32 " (maximum per user: %d)",
                         limits->count, LIMIT_CALL_LIMITS);
    }
    if (!ledger_limits_read(limits, decoded)) {
        return error_set(error, "the limits are damaged");
    }
    for (uint32_t i = 0; i < limits->count; i++) {
        if (!ledger_limit_check(&decoded[i], error)) {
            return error_wrap(error, "limits[%" PRIu32 "]", i);
        }
        for (uint32_t j = 0; j < i; j++) {
            if (bytes_equal(decoded[i].method, decoded[j].method)) {
                return error_set(
                    error, "limits[%" PRIu32 "] has the same scope as limits[%" PRIu32 "]", i, j);
            }
        }
    }
    return true;
}

/* ---- user records ---- */

void user_record_encode(struct buffer *out, const struct user_record *user)
{
    write_u8(out, RECORD_FORMAT);
    write_i64(out, user->created_ms);
    write_i64(out, user->updated_ms);
    write_bytes16(out, user->actor);
    write_bytes16(out, user->remark);
    write_u8(out, (uint8_t)user->grants.count);
    write_bytes16(out, user->grants.encoded);
    write_u8(out, (uint8_t)user->token_count);
    for (uint32_t i = 0; i < user->token_count; i++) {
        write_bytes16(out, user->tokens[i].hash);
        write_i64(out, user->tokens[i].added_ms);
        write_i64(out, user->tokens[i].expires_ms);
    }
    if (user->limits.count > 0) {
        write_u8(out, (uint8_t)user->limits.count);
        write_bytes16(out, user->limits.encoded);
    }
}

bool user_record_decode(struct bytes value, struct user_record *user, struct error *error)
{
    struct reader in = reader_of(value);
    struct error why;
    *user = (struct user_record){0};
    if (!read_format(&in, "user", error)) {
        return false;
    }
    user->created_ms = read_time(&in);
    user->updated_ms = read_time(&in);
    user->actor = read_bytes16(&in);
    user->remark = read_bytes16(&in);
    user->grants.count = read_u8(&in);
    user->grants.encoded = read_bytes16(&in);
    in.failed = in.failed || !ledger_grants_check(&user->grants, &why);
    user->token_count = read_enum(&in, 0, LIMIT_USER_TOKENS);
    for (uint32_t i = 0; i < user->token_count; i++) {
        struct user_token *token = &user->tokens[i];
        token->hash = read_bytes16(&in);
        token->added_ms = read_time(&in);
        token->expires_ms = read_time(&in);
        in.failed = in.failed || token->hash.len != TOKEN_HASH_DIGITS;
    }
    if (!in.failed && reader_left(&in) > 0) {
        user->limits.count = read_u8(&in);
        user->limits.encoded = read_bytes16(&in);
        in.failed = in.failed || !ledger_limits_check(&user->limits, &why);
    }
    return read_end(&in, "user", error);
}

/* ---- the "users" META record and token records ---- */

void users_record_encode(struct buffer *out, const struct users_record *users)
{
    write_u8(out, RECORD_FORMAT);
    write_u32(out, users->count);
    write_u64(out, users->changed_index);
}

bool users_record_decode(struct bytes value, struct users_record *users, struct error *error)
{
    struct reader in = reader_of(value);
    *users = (struct users_record){0};
    if (!read_format(&in, "users", error)) {
        return false;
    }
    users->count = read_u32(&in);
    users->changed_index = read_u64(&in);
    return read_end(&in, "users", error);
}

void token_record_encode(struct buffer *out, struct bytes name)
{
    write_u8(out, RECORD_FORMAT);
    buffer_append_bytes(out, name);
}

bool token_record_decode(struct bytes value, struct bytes *name, struct error *error)
{
    struct reader in = reader_of(value);
    struct error why;
    if (!read_format(&in, "token", error)) {
        return false;
    }
    *name = read_raw(&in, reader_left(&in));
    in.failed = in.failed || !ledger_id_check("user", *name, &why);
    return read_end(&in, "token", error);
}
