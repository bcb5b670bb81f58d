/* Finds the functions in which a script spends its time, and records what their instructions
 * see. */

/* Ticks in the script before any function is watched. Interpreting them takes about as long as
 * compiling, so a short task never pays for that. */
#define WARM_UP_TICKS 25

/* The bits of `Kinds` and `Flag` in `src/jit/feedback.rs`. */
enum {
    KIND_INT = 1 << 0,
    KIND_WHOLE = 1 << 1,
    KIND_LARGE = 1 << 2,
    KIND_FLOAT = 1 << 3,
    KIND_BOOL = 1 << 4,
    KIND_NULLISH = 1 << 5,
    KIND_OBJECT = 1 << 6,
    KIND_STRING = 1 << 7,
    KIND_OTHER = 1 << 8,
    KIND_UNINITIALIZED = 1 << 9,
    KIND_CATCH = 1 << 10,
    KIND_ARRAY_ITERATOR = 1 << 11,
};
enum {
    SITE_SEEN = 1 << 0,
    SITE_MANY_TARGETS = 1 << 1,
    SITE_OUTSIDE = 1 << 2,
    SITE_IRREGULAR = 1 << 3,
    SITE_START = 1 << 4,
    SITE_RESUMABLE = 1 << 5,
};

/* In `src/jit/engine.rs`. */
bool jit_prepare(Profile *profile);
void jit_compile(Profile *profile);

static ALWAYS_INLINE int kind_of(JSValue value)
{
    switch (JS_VALUE_GET_NORM_TAG(value)) {
    case JS_TAG_INT:
        return KIND_INT;
    case JS_TAG_FLOAT64: {
        double number = JS_VALUE_GET_FLOAT64(value);
        if (double_is_int32(number))
            return KIND_WHOLE;
        bool is_exact = number != 0 && number == trunc(number) && fabs(number) < 0x1p53;
        return is_exact ? KIND_LARGE : KIND_FLOAT;
    }
    case JS_TAG_BOOL:
        return KIND_BOOL;
    case JS_TAG_NULL:
    case JS_TAG_UNDEFINED:
        return KIND_NULLISH;
    case JS_TAG_OBJECT:
        return KIND_OBJECT;
    case JS_TAG_STRING:
    case JS_TAG_STRING_ROPE:
        return KIND_STRING;
    case JS_TAG_UNINITIALIZED:
        return KIND_UNINITIALIZED;
    case JS_TAG_CATCH_OFFSET:
        return KIND_CATCH;
    default:
        return KIND_OTHER;
    }
}

static ALWAYS_INLINE void learn(Profile *profile, uint16_t *known, int bits)
{
    if (unlikely(bits & ~*known)) {
        *known |= bits;
        profile->changes++;
    }
}

/* Returns whether the target is new, and was added. */
static bool learn_target(Profile *profile, Site *site, void *target, int class_id)
{
    for (int i = 0; i < MAX_TARGETS; i++) {
        if (site->targets[i] == target && site->classes[i] == class_id)
            return false;
        if (!site->targets[i]) {
            site->targets[i] = target;
            site->classes[i] = class_id;
            profile->changes++;
            return true;
        }
    }

    learn(profile, &site->flags, SITE_MANY_TARGETS);
    return false;
}

/* The target is the object itself, which has class 0. */
static void learn_object(Profile *profile, Site *site, JSValue object)
{
    if (learn_target(profile, site, JS_VALUE_GET_OBJ(object), 0))
        hold(object, NULL);
}

/* The engine copies a hashed shape before changing it, unless only one object has it. So a shape
 * that we hold never changes. Other shapes belong to one object, such as `Math`. */
static void learn_shape(Profile *profile, Site *site, JSValue value)
{
    if (!JS_IsObject(value))
        return;

    JSObject *object = JS_VALUE_GET_OBJ(value);
    if (object->class_id > UINT8_MAX)
        learn(profile, &site->flags, SITE_MANY_TARGETS);
    else if (!object->shape->is_hashed)
        learn_object(profile, site, value);
    else if (learn_target(profile, site, object->shape, object->class_id))
        hold(JS_UNDEFINED, object->shape);
}

/* The compiler's own calls take far less than half of the guest's stack. */
static bool has_room_to_compile(void)
{
    JSRuntime *rt = jit.ctx->rt;
    return rt->interpreters <= MAX_INTERPRETERS / 2 &&
           !js_check_stack_overflow(rt, rt->stack_size / 2);
}

static no_inline void begin_watching(JSFunctionBytecode *function)
{
    if (!has_room_to_compile())
        return;

    uint32_t length = function->byte_code_len;
    Profile *profile = malloc(sizeof(Profile) + length);
    if (!profile)
        return;

    *profile = (Profile){
        .bytecode = memcpy(&profile[1], function->byte_code_buf, length),
        .constants = function->cpool,
        .length = length,
        .constant_count = function->cpool_count,
        .arg_count = function->arg_count,
        .var_count = function->var_count,
        .is_strict = function->is_strict_mode,
        .can_suspend = function->func_kind != JS_FUNC_NORMAL,
        .is_derived_constructor = function->is_derived_class_constructor,
        .has_captured_variables = function->var_ref_count > 0,
        .function = function,
        .next = jit.profiles,
    };

    jit.profiles = profile;
    function->profile = profile;
    hold(JS_MKPTR(JS_TAG_FUNCTION_BYTECODE, function), NULL);

    if (!jit_prepare(profile))
        return;
    for (uint32_t at = 0; at < length; at += short_opcode_info(profile->bytecode[at]).size)
        function->byte_code_buf[at] = OP_watch;
}

/* For `jit_prepare`, once it has accepted the function. */
bool jit_make_sites(Profile *profile)
{
    profile->sites = calloc(profile->length + 1, sizeof(Site));
    return profile->sites;
}

static JSFunctionBytecode *bytecode_of(JSValue value)
{
    if (!JS_IsObject(value) || !js_class_has_bytecode(JS_VALUE_GET_OBJ(value)->class_id))
        return NULL;
    return JS_VALUE_GET_OBJ(value)->u.func.function_bytecode;
}

static void watch_if_in_script(JSFunctionBytecode *function)
{
    if (!function->profile && function->filename == jit.script)
        begin_watching(function);
}

static void sample_function(JSValue value)
{
    JSFunctionBytecode *function = bytecode_of(value);
    if (function && function->filename == jit.script && ++jit.samples > WARM_UP_TICKS)
        watch_if_in_script(function);
}

/* The engine calls this at each tick. A built-in function such as `map` stands for its callback. */
static no_inline void sample_running_function(JSContext *ctx)
{
    JSStackFrame *frame = ctx->rt->current_stack_frame;
    if (ctx != jit.ctx || !frame || !JS_IsObject(frame->cur_func))
        return;

    /* With a fixed period, every sample of a loop could find the same function. */
    ctx->interrupt_counter -= jit.samples % 7;

    bool is_built_in = JS_VALUE_GET_OBJ(frame->cur_func)->class_id == JS_CLASS_C_FUNCTION;
    sample_function(is_built_in && frame->arg_count > 0 ? frame->arg_buf[0] : frame->cur_func);
}

/* A target of class 1 is the profile of a script's function. Whatever a watched function calls, or
 * passes on as a callback, is watched too. */
static void learn_callee(Profile *profile, Site *site, JSValue callee, JSValue *sp, int argc)
{
    for (int i = 0; i <= argc; i++) {
        JSFunctionBytecode *function = bytecode_of(i < argc ? sp[-1 - i] : callee);
        if (function && !function->profile)
            begin_watching(function);
    }

    if (is_script_function(callee) && bytecode_of(callee)->profile)
        learn_target(profile, site, bytecode_of(callee)->profile, 1);
    else if (JS_IsObject(callee))
        learn_object(profile, site, callee);
}

static void learn_construction(Profile *profile, Site *site, JSValue callee, JSValue new_target)
{
    if (!is_script_function(callee) || callee != new_target)
        learn(profile, &site->flags, SITE_IRREGULAR);
    else
        learn_object(profile, site, callee);

    if (is_script_function(callee) && !bytecode_of(callee)->profile)
        begin_watching(bytecode_of(callee));
}

/* The index that a key stands for, or a number above any length. */
static uint32_t index_of(JSValue key)
{
    if (JS_VALUE_GET_TAG(key) == JS_TAG_INT)
        return JS_VALUE_GET_INT(key);
    return kind_of(key) == KIND_WHOLE ? (int32_t)JS_VALUE_GET_FLOAT64(key) : -1;
}

/* Compiled code reads the characters of other strings with a call. */
static void learn_character(Profile *profile, Site *site, JSValue text, JSValue key)
{
    if (!JS_IsString(text) || index_of(key) >= string_rope_get_len(text)) {
        learn(profile, &site->flags, SITE_IRREGULAR);
        return;
    }

    JSString *string = JS_VALUE_GET_STRING(text);
    bool is_flat = JS_VALUE_GET_TAG(text) == JS_TAG_STRING && string->kind == JS_STRING_KIND_NORMAL;
    if (!is_flat || string->is_wide_char)
        learn(profile, &site->flags, SITE_OUTSIDE);
}

/* Only the class of these targets counts. Returns the object if it has elements of its own. */
static JSObject *learn_class(Profile *profile, Site *site, JSValue value)
{
    if (!JS_IsObject(value))
        return NULL;
    JSObject *object = JS_VALUE_GET_OBJ(value);
    bool has_elements = object->class_id == JS_CLASS_ARRAY || is_typed_array(object->class_id);
    learn_target(profile, site, profile, has_elements ? object->class_id : JS_CLASS_OBJECT);
    return has_elements ? object : NULL;
}

static void learn_element_read(Profile *profile, Site *site, JSValue value, JSValue key)
{
    if (JS_IsString(value)) {
        learn_character(profile, site, value, key);
        return;
    }

    JSObject *array = learn_class(profile, site, value);
    if (!array || index_of(key) >= array->u.array.count)
        learn(profile, &site->flags, SITE_OUTSIDE);
    if (!(site->flags & SITE_IRREGULAR) && peek_element(value, key) == MISS)
        learn(profile, &site->flags, SITE_IRREGULAR);
}

static void learn_element_write(Profile *profile, Site *site, JSValue value, JSValue key)
{
    JSObject *array = learn_class(profile, site, value);
    if (array && index_of(key) < array->u.array.count)
        return;

    bool is_appended = array && array->class_id == JS_CLASS_ARRAY && array->fast_array &&
                       index_of(key) == array->u.array.count;
    learn(profile, &site->flags, is_appended ? SITE_OUTSIDE : SITE_IRREGULAR);
}

static void learn_field_read(Profile *profile, Site *site, JSValue value, JSAtom atom)
{
    learn_shape(profile, site, value);
    if (JS_IsObject(value) && peek_field(value, atom) == MISS)
        learn(profile, &site->flags, SITE_IRREGULAR);
}

/* The operands of `x += y` and `x++` are the variable, `y` and the sum. */
static void learn_update(Profile *profile, Site *site, JSValue variable, JSValue addend)
{
    learn(profile, &site->operands[0], kind_of(addend));
    learn(profile, &site->operands[1], kind_of(variable));

    double left, right;
    bool is_sum = js_arith_to_float64(variable, &left) && js_arith_to_float64(addend, &right);
    learn(profile, &site->operands[2], is_sum ? kind_of(js_number(left + right)) : KIND_OTHER);
}

/* The state of a loop over a plain array that only this frame knows, or NULL. */
static JSArrayIteratorData *array_iteration(JSValue iterator, JSValue next)
{
    JSArrayIteratorData *state = JS_GetOpaque(iterator, JS_CLASS_ARRAY_ITERATOR);
    if (!state || next != jit.array_next || JS_REF_COUNT(JS_VALUE_GET_OBJ(iterator)) != 1)
        return NULL;

    JSShape *shape = JS_VALUE_GET_OBJ(iterator)->shape;
    bool is_plain = shape->prop_count == 0 && shape->proto == jit.array_iterators &&
                    state->kind == JS_ITERATOR_KIND_VALUE && JS_IsArray(state->obj);
    return is_plain ? state : NULL;
}

/* Records the whole frame, at an instruction where compiled code could take over. */
static void learn_slots(Profile *profile, Site *site, JSStackFrame *frame, JSValue *sp)
{
    uint32_t count = profile->arg_count;
    if (site->flags & SITE_RESUMABLE)
        count += sp - frame->var_buf;

    if (!site->slots) {
        site->slots = calloc(count + 1, sizeof(uint16_t));
        site->slot_count = site->slots ? count : 0;
    }

    for (uint32_t i = 0; i < site->slot_count; i++) {
        bool is_arg = i < profile->arg_count;
        JSValue *slot = is_arg ? &frame->arg_buf[i] : &frame->var_buf[i - profile->arg_count];
        bool is_on_stack = i >= profile->arg_count + profile->var_count;
        bool is_iterator = is_on_stack && slot + 1 < sp && array_iteration(slot[0], slot[1]);
        learn(profile, &site->slots[i], is_iterator ? KIND_ARRAY_ITERATOR : kind_of(*slot));
    }
}

static void learn_instruction(Profile *profile, uint32_t at, JSStackFrame *frame, JSValue *sp)
{
    Site *site = &profile->sites[at];
    const uint8_t *code = &profile->bytecode[at];
    learn(profile, &site->flags, SITE_SEEN);
    if (site->flags & (SITE_START | SITE_RESUMABLE))
        learn_slots(profile, site, frame, sp);

    if (code[0] == OP_add_loc || code[0] == OP_inc_loc || code[0] == OP_dec_loc) {
        JSValue addend = code[0] == OP_add_loc ? sp[-1] : js_int32(code[0] == OP_inc_loc ? 1 : -1);
        learn_update(profile, site, frame->var_buf[code[1]], addend);
        return;
    }

    int depth = sp - (frame->var_buf + profile->var_count);
    for (int i = 0; i < 3 && i < depth; i++)
        learn(profile, &site->operands[i], kind_of(sp[-1 - i]));

    switch (code[0]) {
    case OP_get_field:
    case OP_get_field2:
        learn_field_read(profile, site, sp[-1], get_u32(code + 1));
        break;
    case OP_get_length:
        learn_field_read(profile, site, sp[-1], JS_ATOM_length);
        if (JS_VALUE_GET_TAG(sp[-1]) == JS_TAG_STRING_ROPE)
            learn(profile, &site->flags, SITE_OUTSIDE);
        break;
    case OP_for_of_start:
        learn_shape(profile, site, sp[-1]);
        break;
    case OP_put_field:
    case OP_define_field:
        learn_shape(profile, site, sp[-2]);
        break;
    case OP_get_array_el:
    case OP_get_array_el2:
        learn_element_read(profile, site, sp[-2], sp[-1]);
        break;
    case OP_put_array_el:
        learn_element_write(profile, site, sp[-3], sp[-2]);
        break;
    case OP_call0 ... OP_call3:
        learn_callee(profile, site, sp[-1 - (code[0] - OP_call0)], sp, code[0] - OP_call0);
        break;
    case OP_call:
    case OP_tail_call:
    case OP_call_method:
    case OP_tail_call_method:
        learn_callee(profile, site, sp[-1 - get_u16(code + 1)], sp, get_u16(code + 1));
        if (get_u16(code + 1) == 1 && depth >= 3 && JS_IsString(sp[-3]))
            learn_character(profile, site, sp[-3], sp[-1]);
        break;
    case OP_call_constructor:
        learn_construction(profile, site, sp[-2 - get_u16(code + 1)], sp[-1 - get_u16(code + 1)]);
        break;
    }
}

static ALWAYS_INLINE void spend_patience(Profile *profile, int cost)
{
    if (profile->patience > INT32_MIN + cost)
        profile->patience -= cost;
}

static ALWAYS_INLINE void observe(Profile *profile, uint32_t at, JSStackFrame *frame, JSValue *sp)
{
    if (profile->sites) {
        spend_patience(profile, 1);
        learn_instruction(profile, at, frame, sp);
    }
}

/* Returns whether compiled code should take over. */
static no_inline bool watch_instruction(JSStackFrame *frame, Profile *profile, const uint8_t *pc,
                                        JSValue *sp)
{
    uint32_t at = pc - profile->function->byte_code_buf;
    bool can_enter = profile->sites[at].flags & (SITE_START | SITE_RESUMABLE);
    if (can_enter && profile->patience < 0 && has_room_to_compile())
        jit_compile(profile);

    if (can_enter && profile->code)
        return true;

    observe(profile, at, frame, sp);
    return false;
}
