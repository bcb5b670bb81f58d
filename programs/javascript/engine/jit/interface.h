/* What the compiler in Rust asks of the engine. `src/jit/engine.rs` has the same declarations. */

#include "properties.h"
#include "watching.h"
#include "running.h"
#include "steps.h"
#include "helpers.h"

typedef struct Opcode {
    const char *name;
    const char *format;
    uint8_t size;
    uint8_t pops;
    uint8_t pushes;
} Opcode;

const Opcode jit_opcodes[256] = {
#define DEF(name, size, pops, pushes, format) {#name, #format, size, pops, pushes},
#define def(name, size, pops, pushes, format)
#include <quickjs-opcode.h>
};

/* Offsets of fields, addresses of variables, and numbers. */
const uintptr_t jit_layout[] = {
    offsetof(JSObject, class_id),
    offsetof(JSObject, shape),
    offsetof(JSObject, prop),
    offsetof(JSObject, u.array.count),
    offsetof(JSObject, u.array.u.ptr),
    offsetof(JSObject, u.func.function_bytecode),
    offsetof(JSObject, u.func.var_refs),
    offsetof(JSFunctionBytecode, profile),
    offsetof(JSVarRef, pvalue),
    sizeof(JSString),
    offsetof(JSStackFrame, arg_buf),
    offsetof(JSStackFrame, var_buf),
    offsetof(Activation, frame),
    offsetof(Activation, function),
    offsetof(Activation, registers.this_obj),
    offsetof(Activation, registers.new_target),
    (uintptr_t)&jit.budget,
    (uintptr_t)&jit.has_immutable_buffers,
    (uintptr_t)jit.letters,
    JS_ATOM_empty_string,
    JS_ATOM_length,
    JS_ATOM_prototype,
    JS_ATOM_next,
    JS_ATOM_return,
    JS_ATOM_Symbol_iterator,
};

/* In the order of `Helper`. */
void *const jit_helpers[] = {
    call_function, call_constructor, interpret, operate, make_closure, free_value, new_object,
    new_array, grow_object, append_element, peek_field, peek_element, string_length,
    character_code, is_truthy, is_strictly_equal, type_name, remainder_of, js_math_pow,
};

/* What `src/jit/layout.rs` takes for granted. */
_Static_assert(JS_CLASS_OBJECT == 1 && JS_CLASS_ARRAY == 2 && JS_CLASS_BYTECODE_FUNCTION == 13, "");
_Static_assert(JS_CLASS_UINT8C_ARRAY == 22 && JS_CLASS_FLOAT64_ARRAY == 33, "");
_Static_assert(offsetof(JSMallocBlockHeader, ref_count) + 4 == sizeof(JSMallocBlockHeader), "");
_Static_assert(JS_FLOAT64_TAG_ADDEND == 0x7ff8000a && JS_TAG_FLOAT64 == 8, "");
_Static_assert(sizeof(JSProperty) == sizeof(JSValue) && offsetof(JSObject, class_id) == 10, "");

/* The objects of the engine that compiled code compares with. */
typedef struct Originals {
    JSShape *array_shape;
    JSObject *array_prototype;
    JSObject *object_prototype;
    JSObject *string_prototype;
    JSObject *array_iterators;
    JSObject *array_values;
    JSObject *array_next;
} Originals;

void jit_originals(Originals *originals)
{
    JSContext *ctx = jit.ctx;
    *originals = (Originals){
        ctx->array_shape,
        JS_VALUE_GET_OBJ(ctx->class_proto[JS_CLASS_ARRAY]),
        JS_VALUE_GET_OBJ(ctx->class_proto[JS_CLASS_OBJECT]),
        JS_VALUE_GET_OBJ(ctx->class_proto[JS_CLASS_STRING]),
        jit.array_iterators,
        JS_VALUE_GET_OBJ(ctx->array_proto_values),
        JS_VALUE_GET_OBJ(jit.array_next),
    };
}

/* Holds a value that the caller owns, and returns it borrowed. */
static JSValue keep(JSValue value)
{
    if (JS_IsException(value))
        abort();
    hold(value, NULL);
    JS_FreeValue(jit.ctx, value);
    return value;
}

/* Begins to look for hot functions in the file `script`. No script has run in this engine yet. */
void jit_start(JSContext *ctx, const char *script, bool is_eager)
{
    struct Jit *outer = malloc(sizeof(jit));
    if (!outer)
        abort();
    *outer = jit;

    jit = (struct Jit){
        .ctx = ctx,
        .outer = outer,
        .script = JS_NewAtom(ctx, script),
        .is_eager = is_eager,
        .first_lookup = lookup_count,
        .budget = BUDGET,
        .array_iterators = JS_VALUE_GET_OBJ(ctx->class_proto[JS_CLASS_ARRAY_ITERATOR]),
    };
    jit.array_next =
        keep(JS_GetProperty(ctx, ctx->class_proto[JS_CLASS_ARRAY_ITERATOR], JS_ATOM_next));

    /* With a constant, clang would inline the call, which would then have no frame. */
    volatile int flags = JS_CALL_FLAG_MEASURE;
    jit.interpreter_bytes = js_get_stack_pointer();
    JS_CallInternal(ctx, JS_UNDEFINED, JS_UNDEFINED, JS_UNDEFINED, 0, NULL, flags);
}

/* Leaves a function to the interpreter, unless compiled code of it is running: its steps end at the
 * next `OP_watch`. */
bool jit_stop_watching(Profile *profile)
{
    for (Activation *activation = activations; activation < next_activation; activation++) {
        if (activation->profile == profile)
            return false;
    }

    profile->code = NULL;
    memcpy(profile->function->byte_code_buf, profile->bytecode, profile->length);

    for (uint32_t at = 0; at < profile->length; at++)
        free(profile->sites[at].slots);
    free(profile->sites);
    profile->sites = NULL;
    return true;
}

/* Lets go of everything in this engine, which can then be freed, and returns to the earlier one. */
void jit_stop(void)
{
    while (jit.profiles) {
        Profile *profile = jit.profiles;
        jit.profiles = profile->next;
        if (profile->sites)
            jit_stop_watching(profile);
        free(profile);
    }

    while (jit.held) {
        Held *held = jit.held;
        jit.held = held->next;
        JS_FreeValue(jit.ctx, held->value);
        js_free_shape_null(jit.ctx->rt, held->shape);
        free(held);
    }
    lookup_count = jit.first_lookup;

    struct Jit *outer = jit.outer;
    jit = *outer;
    free(outer);
}

/* The calls and jumps that all compiled code has counted. */
uint64_t jit_progress(void)
{
    return (jit.pauses + 1) * (uint64_t)BUDGET - jit.budget;
}

void jit_hold(JSValue value)
{
    hold(value, NULL);
}

/* The string of an atom. */
JSValue jit_text(JSAtom atom)
{
    return keep(JS_AtomToValue(jit.ctx, atom));
}

/* The first call fills in `jit.letters`. */
JSValue jit_letter(uint32_t wanted)
{
    for (int code = 0; code < 256 && !JS_IsString(jit.letters[255]); code++) {
        JSValue letter = keep(js_new_string_char(jit.ctx, code));
        JSAtom atom = JS_ValueToAtom(jit.ctx, letter);
        jit.letters[code] = keep(JS_AtomToString(jit.ctx, atom));
        JS_FreeAtom(jit.ctx, atom);
    }
    return jit.letters[wanted];
}

/* The code of a string's only character, or -1. */
int32_t jit_letter_code(JSValue value)
{
    return string_length(value) == 1 ? character_code(value, 0) : -1;
}

bool jit_is_captured(const Profile *profile, uint32_t variable)
{
    return profile->has_captured_variables && profile->function->vardefs[variable].is_captured;
}

/* The value of a global `const`, which can never change, or MISS. */
JSValue jit_global_constant(JSAtom atom)
{
    JSProperty *property;
    JSObject *lexicals = JS_VALUE_GET_OBJ(jit.ctx->global_var_obj);
    JSShapeProperty *found = find_own_property(&property, lexicals, atom);
    return found && !(found->flags & (JS_PROP_WRITABLE | JS_PROP_TMASK)) ? property->u.value : MISS;
}

/* Returns the index of a property, or -1. */
int32_t jit_find_in_shape(JSShape *shape, JSAtom atom, int32_t *flags)
{
    JSShapeProperty *properties = get_shape_prop(shape);
    for (int i = 0; i < shape->prop_count; i++) {
        if (properties[i].atom == atom) {
            *flags = properties[i].flags;
            return i;
        }
    }
    return -1;
}

typedef struct ShapeFacts {
    JSObject *prototype;
    uint32_t count;
    uint32_t size;
} ShapeFacts;

void jit_describe_shape(JSShape *shape, ShapeFacts *facts)
{
    *facts = (ShapeFacts){shape->proto, shape->prop_count, shape->prop_size};
}

static JSShape *keep_shape(JSShape *shape)
{
    if (!shape)
        abort();
    hold(JS_UNDEFINED, shape);
    js_free_shape(jit.ctx->rt, shape);
    return shape;
}

/* The shape of a new object, as in `JS_NewObjectProtoClass`. */
JSShape *jit_empty_shape(JSObject *prototype)
{
    JSShape *shape = find_hashed_shape_proto(jit.ctx->rt, prototype);
    return keep_shape(shape ? js_dup_shape(shape) : js_new_shape(jit.ctx, prototype));
}

/* The shape after an assignment has added a property, as in `add_property`. */
JSShape *jit_next_shape(JSShape *shape, JSAtom atom)
{
    JSContext *ctx = jit.ctx;
    JSShape *next = find_hashed_shape_prop(ctx->rt, shape, atom, JS_PROP_C_W_E);
    if (next)
        return keep_shape(js_dup_shape(next));

    next = js_clone_shape(ctx, shape);
    if (!next)
        abort();

    next->is_hashed = true;
    js_shape_hash_link(ctx->rt, next);
    if (add_shape_property(ctx, &next, NULL, atom, JS_PROP_C_W_E))
        abort();
    return keep_shape(next);
}

/* What a lookup finds today. An object is held from now on. */
JSValue jit_look(const Lookup *lookup)
{
    JSValue value = *lookup->place;
    if (lookup->access == ACCESS_GETTER)
        value = (uint32_t)value ? JS_MKPTR(JS_TAG_OBJECT, JS_VALUE_GET_PTR(value)) : MISS;
    if (JS_IsObject(value))
        hold(value, NULL);
    return value;
}

/* 0 for a class that the compiler cannot name. */
uint8_t jit_class_of(JSObject *object)
{
    return object->class_id <= UINT8_MAX ? object->class_id : 0;
}

/* The profile of a function that `new` can call, or NULL. */
Profile *jit_constructor_profile(JSObject *object)
{
    bool is_in_script = object->class_id == JS_CLASS_BYTECODE_FUNCTION && object->is_constructor;
    return is_in_script ? object->u.func.function_bytecode->profile : NULL;
}

/* Returns the name of a built-in function that the compiler knows, or NULL. `unary` and `binary`
 * are functions on floats, which compiled code calls at `*code`. */
const char *jit_built_in_name(JSObject *object, void **code)
{
    if (object->class_id != JS_CLASS_C_FUNCTION)
        return NULL;

    static const struct {
        void *code;
        int magic;
        const char *name;
    } known[] = {
        {js_math_fabs, 0, "abs"},
        {js_math_floor, 0, "floor"},
        {js_math_ceil, 0, "ceil"},
        {js_math_trunc, 0, "trunc"},
        {js_math_round, 0, "round"},
        {js_math_sqrt, 0, "sqrt"},
        {js_math_fround, 0, "fround"},
        {js_math_min_max, 0, "min"},
        {js_math_min_max, 1, "max"},
        {js_math_imul, 0, "imul"},
        {js_math_clz32, 0, "clz32"},
        {js_string_charCodeAt, 0, "charCodeAt"},
        {js_string_charAt, 0, "charAt"},
        {js_array_push, 0, "push"},
        {js_array_pop, 0, "pop"},
        {js_typed_array_get_length, 0, "length"},
    };
    *code = object->u.cfunc.c_function.generic;
    for (size_t i = 0; i < countof(known); i++) {
        if (known[i].code == *code && known[i].magic == object->u.cfunc.magic)
            return known[i].name;
    }

    if (object->u.cfunc.cproto == JS_CFUNC_f_f)
        return "unary";
    return object->u.cfunc.cproto == JS_CFUNC_f_f_f ? "binary" : NULL;
}

/* A frame's slots are its arguments, its variables and its stack. */
JSValue *jit_slot(Activation *activation, uint32_t index)
{
    uint32_t args = activation->profile->arg_count;
    JSStackFrame *frame = activation->frame;
    return index < args ? &frame->arg_buf[index] : &frame->var_buf[index - args];
}

void jit_retain(JSValue value)
{
    js_dup(value);
}

void jit_release(JSValue value)
{
    JS_FreeValue(jit.ctx, value);
}

/* Returns the borrowed array of a loop that compiled code can run without its iterator, or MISS. */
JSValue jit_iterated_array(JSValue iterator, JSValue next, uint32_t *index)
{
    JSArrayIteratorData *state = array_iteration(iterator, next);
    if (!state)
        return MISS;
    *index = state->idx;
    return state->obj;
}

JSValue jit_new_array_iterator(JSValue array, uint32_t index)
{
    JSValue iterator = js_create_array_iterator(jit.ctx, array, 0, NULL, JS_ITERATOR_KIND_VALUE);
    if (JS_IsException(iterator))
        abort();
    JS_VALUE_GET_OBJ(iterator)->u.array_iterator_data->idx = index;
    return iterator;
}
