/* Functions that compiled code calls. None of them runs a script or throws an exception. If one
 * fails, it has changed nothing that a script could see, and the code exits. */

static void *forget_exception(void)
{
    JS_FreeValue(jit.ctx, JS_GetException(jit.ctx));
    return NULL;
}

/* For a value that has lost its last reference. The engine would first put an object on its list of
 * dead ones, which is needed only for the objects that this one frees in turn. */
static void free_value(JSValue value)
{
    JSRuntime *rt = jit.ctx->rt;
    if (!JS_IsObject(value) || rt->gc_phase != JS_GC_PHASE_NONE) {
        js_free_value_rt(rt, value);
        return;
    }

    rt->gc_phase = JS_GC_PHASE_DECREF;
    free_object(rt, JS_VALUE_GET_OBJ(value));
    rt->gc_phase = JS_GC_PHASE_NONE;
    if (!list_empty(&rt->gc_zero_ref_count_list))
        free_zero_refcount(rt);
}

/* The caller fills in its properties. Spare blocks are already counted, so they bring no
 * garbage collection nearer. */
static JSObject *new_object(JSShape *shape)
{
    JSRuntime *rt = jit.ctx->rt;
    JSObject *object = take_spare(rt, sizeof(JSObject));
    JSProperty *properties = object ? take_spare(rt, shape->prop_size * sizeof(JSProperty)) : NULL;
    if (unlikely(!properties)) {
        js_free_rt(rt, object);
        JSValue made = JS_NewObjectFromShape(jit.ctx, js_dup_shape(shape), JS_CLASS_OBJECT, NULL);
        return JS_IsException(made) ? forget_exception() : JS_VALUE_GET_OBJ(made);
    }

    *object = (JSObject){
        .extensible = true,
        .class_id = JS_CLASS_OBJECT,
        .shape = js_dup_shape(shape),
        .prop = properties,
    };
    JS_REF_COUNT(object) = 1;
    add_gc_object(rt, &object->header, JS_GC_OBJ_TYPE_JS_OBJECT);
    return object;
}

/* The caller fills in the elements. */
static JSObject *new_array(uint32_t length)
{
    JSValue *elements = length > 0 ? js_malloc(jit.ctx, length * sizeof(JSValue)) : NULL;
    if (length > 0 && !elements)
        return forget_exception();

    JSObject *array = new_object(jit.ctx->array_shape);
    if (!array) {
        js_free(jit.ctx, elements);
        return NULL;
    }

    array->class_id = JS_CLASS_ARRAY;
    array->is_exotic = true;
    array->fast_array = true;
    array->u.array.u.values = elements;
    array->u.array.u1.size = length;
    array->u.array.count = length;
    array->prop[0].u.value = js_int32(length);
    return array;
}

/* Makes room for the properties of the object's next shape. */
static JSObject *grow_object(JSObject *object, uint32_t size)
{
    JSProperty *properties = js_realloc(jit.ctx, object->prop, size * sizeof(JSProperty));
    if (!properties)
        return forget_exception();
    object->prop = properties;
    return object;
}

/* Adds `undefined` as the element `index`, if that is the first one that the array lacks. */
static JSObject *append_element(JSObject *array, int64_t index)
{
    JSContext *ctx = jit.ctx;
    JSValue length = array->prop[0].u.value;
    bool is_plain = array->fast_array && array->extensible && array->shape == ctx->array_shape &&
                    ctx->std_array_prototype && JS_VALUE_GET_TAG(length) == JS_TAG_INT;
    if (!is_plain || index != array->u.array.count)
        return NULL;
    if (index == array->u.array.u1.size && expand_fast_array(ctx, array, index + 4))
        return forget_exception();

    array->u.array.u.values[array->u.array.count++] = JS_UNDEFINED;
    if (index == JS_VALUE_GET_INT(length))
        array->prop[0].u.value = js_int32(index + 1);
    return array;
}

/* -1 unless the value is a string. */
static int32_t string_length(JSValue value)
{
    return JS_IsString(value) ? (int32_t)string_rope_get_len(value) : -1;
}

/* -1 unless the value is a string that has this index. */
static int32_t character_code(JSValue value, int64_t index)
{
    return index >= 0 && index < string_length(value) ? string_rope_get(value, index) : -1;
}

static bool is_truthy(JSValue value)
{
    return JS_ToBool(jit.ctx, value);
}

static bool is_strictly_equal(JSValue left, JSValue right)
{
    /* Equal texts have the same atom. */
    if (JS_VALUE_GET_TAG(left) == JS_TAG_STRING && JS_VALUE_GET_TAG(right) == JS_TAG_STRING &&
        JS_VALUE_GET_STRING(left)->atom_type == JS_ATOM_TYPE_STRING &&
        JS_VALUE_GET_STRING(right)->atom_type == JS_ATOM_TYPE_STRING)
        return left == right;
    return js_strict_eq(jit.ctx, left, right);
}

/* The result of `typeof`. The engine never frees these strings. */
static JSValue type_name(JSValue value)
{
    return JS_MKPTR(JS_TAG_STRING, jit.ctx->rt->atom_array[js_operator_typeof(jit.ctx, value)]);
}

/* `fmod` takes a step for each bit between its operands. */
static double remainder_of(double dividend, double divisor)
{
    bool are_integers = dividend > 0 && dividend < 0x1p63 && dividend == trunc(dividend) &&
                        divisor >= 1 && divisor < 0x1p63 && divisor == trunc(divisor);
    return are_integers ? (uint64_t)dividend % (uint64_t)divisor : fmod(dividend, divisor);
}
