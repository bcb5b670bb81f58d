/* Reads properties without running any script, and keeps the places of some of them up to date. */

/* No property has this value, except a global variable before its declaration. */
#define MISS JS_UNINITIALIZED

#define MAX_LOOKUPS 2048
/* An object that changes more often is used as a dictionary. */
#define MAX_LOOKUP_CHANGES 1000

/* The order is that of `Access` in `src/jit/engine.rs`. */
typedef enum Access {
    ACCESS_READ,
    ACCESS_GETTER,
    /* Whether assigning to an heir would add a property. */
    ACCESS_ADD,
    ACCESS_READ_GLOBAL,
    ACCESS_WRITE_GLOBAL,
} Access;

/* The search for a property from a known object, such as a prototype. Compiled code reads the value
 * through `place`, which leads to MISS from the moment that an object on the way changes its
 * shape. */
typedef struct Lookup {
    const JSValue *place;
    JSObject *start;
    JSAtom atom;
    Access access;
    int changes;
} Lookup;

static Lookup lookups[MAX_LOOKUPS];
static int lookup_count;

static const JSValue missed = MISS;
static const JSValue absent = JS_UNDEFINED;

static void hold(JSValue value, JSShape *shape)
{
    Held *held = malloc(sizeof(Held));
    if (!held)
        abort();
    *held = (Held){jit.held, js_dup(value), shape ? js_dup_shape(shape) : NULL};
    jit.held = held;
}

/* Whether objects of this class have no such property if their shape has none. */
bool jit_is_plain_name(int class_id, JSAtom atom)
{
    if (class_id == JS_CLASS_ARRAY || class_id == JS_CLASS_STRING || class_id == JS_CLASS_ARGUMENTS)
        return !__JS_AtomIsTaggedInt(atom);
    if (is_typed_array(class_id))
        return JS_AtomIsNumericIndex(jit.ctx, atom) == 0;
    return class_id != JS_CLASS_MAPPED_ARGUMENTS && !jit.ctx->rt->class_array[class_id].exotic;
}

static bool is_plain_writable(int flags)
{
    return (flags & (JS_PROP_TMASK | JS_PROP_WRITABLE | JS_PROP_LENGTH)) == JS_PROP_WRITABLE;
}

static const JSValue *place_for(Access access, JSProperty *property, int flags)
{
    switch (access) {
    case ACCESS_GETTER:
        return (flags & JS_PROP_TMASK) == JS_PROP_GETSET ? &property->u.value : &missed;
    case ACCESS_ADD:
        return is_plain_writable(flags) ? &absent : &missed;
    case ACCESS_WRITE_GLOBAL:
        return is_plain_writable(flags) ? &property->u.value : &missed;
    default:
        return flags & JS_PROP_TMASK ? &missed : &property->u.value;
    }
}

static const JSValue *find_place(const Lookup *lookup)
{
    bool is_global = lookup->access >= ACCESS_READ_GLOBAL;
    JSObject *globals = JS_VALUE_GET_OBJ(jit.ctx->global_obj);

    for (JSObject *object = lookup->start; object;) {
        object->is_watched = true;
        JSProperty *property;
        JSShapeProperty *found = find_own_property(&property, object, lookup->atom);
        if (found)
            return place_for(lookup->access, property, found->flags);
        if (!jit_is_plain_name(object->class_id, lookup->atom))
            return &missed;

        if (is_global)
            object = object == globals ? NULL : globals;
        else
            object = object->shape->proto;
    }
    return lookup->access == ACCESS_READ || lookup->access == ACCESS_ADD ? &absent : &missed;
}

/* The engine calls this before a watched object gets, loses or redefines a property, or gets
 * another prototype. These are the only events that move its properties. */
static no_inline void break_lookups(JSObject *object)
{
    object->is_watched = false;
    jit.has_stale_lookups = true;

    for (int i = jit.first_lookup; i < lookup_count; i++) {
        lookups[i].place = &missed;
        lookups[i].changes += lookups[i].start == object;
    }
}

static no_inline void refresh_lookups(void)
{
    jit.has_stale_lookups = false;
    for (int i = jit.first_lookup; i < lookup_count; i++) {
        if (lookups[i].changes <= MAX_LOOKUP_CHANGES)
            lookups[i].place = find_place(&lookups[i]);
    }
}

/* NULL if the search has no place today. Global variables need no `start`. */
const Lookup *jit_lookup(JSObject *start, JSAtom atom, Access access)
{
    if (access >= ACCESS_READ_GLOBAL)
        start = JS_VALUE_GET_OBJ(jit.ctx->global_var_obj);
    if (jit.has_stale_lookups)
        refresh_lookups();

    Lookup *lookup = &lookups[jit.first_lookup];
    Lookup *end = &lookups[lookup_count];
    while (lookup < end &&
           (lookup->start != start || lookup->atom != atom || lookup->access != access))
        lookup++;

    if (lookup == end) {
        if (lookup_count == MAX_LOOKUPS)
            return NULL;
        lookup_count++;
        *lookup = (Lookup){.start = start, .atom = atom, .access = access};
        lookup->place = find_place(lookup);
    }
    return lookup->place == &missed ? NULL : lookup;
}

/* These return a borrowed value, or MISS if reading it takes more than a search. */

static JSValue peek_field(JSValue value, JSAtom atom)
{
    if (!JS_IsObject(value))
        return MISS;

    for (JSObject *object = JS_VALUE_GET_OBJ(value); object; object = object->shape->proto) {
        JSProperty *property;
        JSShapeProperty *found = find_own_property(&property, object, atom);
        if (found)
            return found->flags & JS_PROP_TMASK ? MISS : property->u.value;

        if (object->class_id == JS_CLASS_ARRAY) {
            if (__JS_AtomIsTaggedInt(atom) && __JS_AtomToUInt32(atom) < object->u.array.count)
                return object->u.array.u.values[__JS_AtomToUInt32(atom)];
        } else if (object->is_exotic && !jit_is_plain_name(object->class_id, atom)) {
            return MISS;
        }
    }
    return JS_UNDEFINED;
}

static JSValue peek_typed_element(JSObject *array, uint32_t index)
{
    if (array->class_id == JS_CLASS_BIG_INT64_ARRAY || array->class_id == JS_CLASS_BIG_UINT64_ARRAY)
        return MISS;
    JSValue element;
    return js_get_fast_array_element(jit.ctx, array, index, &element) ? element : JS_UNDEFINED;
}

static JSValue peek_element(JSValue value, JSValue key)
{
    if (!JS_IsObject(value))
        return MISS;
    if (JS_TAG_IS_FLOAT64(JS_VALUE_GET_TAG(key)))
        key = js_number(JS_VALUE_GET_FLOAT64(key));

    if (JS_VALUE_GET_TAG(key) == JS_TAG_INT) {
        if (is_typed_array(JS_VALUE_GET_OBJ(value)->class_id))
            return peek_typed_element(JS_VALUE_GET_OBJ(value), JS_VALUE_GET_INT(key));
        if (JS_VALUE_GET_INT(key) >= 0)
            return peek_field(value, __JS_AtomFromUInt32(JS_VALUE_GET_INT(key)));
    }

    if (!JS_IsNumber(key) && !JS_IsString(key))
        return MISS;

    JSAtom atom = JS_ValueToAtom(jit.ctx, key);
    if (atom == JS_ATOM_NULL)
        return MISS;
    JSValue element = peek_field(value, atom);
    JS_FreeAtom(jit.ctx, atom);
    return element;
}
