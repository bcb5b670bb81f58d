/* Runs single instructions for compiled code. Their operands are on the frame's stack. */

/* Has the interpreter run the instruction `at`, on the operands below `sp`. Returns whether it has
 * thrown an exception, after which the code must exit. */
static bool step(Activation *activation, JSValue *sp, uint32_t at)
{
    JSRuntime *rt = jit.ctx->rt;
    activation->frame->cur_pc = activation->profile->function->byte_code_buf + at;
    activation->registers.sp = sp;

    /* This interpreter must not count towards the limits of nesting. */
    rt->interpreters--;
    rt->stack_limit -= jit.interpreter_bytes;
    JSValue result = JS_CallInternal(jit.ctx, JS_UNDEFINED, JS_UNDEFINED, JS_UNDEFINED, 0,
                                     (JSValue *)activation, JS_CALL_FLAG_STEP);
    rt->stack_limit += jit.interpreter_bytes;
    rt->interpreters++;

    if (likely(!JS_IsException(result)))
        return false;
    fail(activation, jit.registers.sp, OUTCOME_THROWN);
    return true;
}

/* Like `step` for an arrow function or a method. `js_closure` would add its properties one by one. */
static bool make_closure(Activation *activation, JSValue *sp, uint32_t at)
{
    JSContext *ctx = jit.ctx;
    const uint8_t *code = &activation->profile->bytecode[at];
    JSValue constant = activation->profile->constants[*code == OP_fclosure8 ? code[1] : get_u32(code + 1)];
    JSFunctionBytecode *function = JS_VALUE_GET_PTR(constant);
    if (function->func_kind != JS_FUNC_NORMAL || function->has_prototype)
        return step(activation, sp, at);

    if (!jit.closure_shape) {
        if (step(activation, sp, at))
            return true;
        jit.closure_shape = JS_VALUE_GET_OBJ(*sp)->shape;
        hold(JS_UNDEFINED, jit.closure_shape);
        return false;
    }

    JSAtom name = function->func_name == JS_ATOM_NULL ? JS_ATOM_empty_string : function->func_name;
    JSProperty properties[] = {
        {.u.value = js_int32(function->defined_arg_count)},
        {.u.value = JS_AtomToString(ctx, name)},
    };
    JSShape *shape = js_dup_shape(jit.closure_shape);
    *sp = JS_NewObjectFromShape(ctx, shape, JS_CLASS_BYTECODE_FUNCTION, properties);
    if (!JS_IsException(*sp)) {
        JS_REF_COUNT(function)++;
        *sp = js_closure2(ctx, *sp, function, activation->function->u.func.var_refs, activation->frame);
    }

    if (JS_IsException(*sp))
        fail(activation, sp, OUTCOME_THROWN);
    return JS_IsException(*sp);
}

/* Like `step` for `x + y`. Also runs `x += y`, `x++` and `x--` on a copy of the variable. */
static bool update(Activation *activation, JSValue *sp, uint32_t at)
{
    int opcode = activation->profile->bytecode[at];
    activation->frame->cur_pc =
        activation->profile->function->byte_code_buf + at + short_opcode_info(opcode).size;

    bool has_failed = opcode == OP_add_loc || opcode == OP_add
                          ? js_add_slow(jit.ctx, sp)
                          : js_unary_arith_slow(jit.ctx, sp, opcode == OP_inc_loc ? OP_inc : OP_dec);
    if (has_failed)
        fail(activation, sp, OUTCOME_THROWN);
    return has_failed;
}
