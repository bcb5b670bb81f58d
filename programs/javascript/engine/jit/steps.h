/* Runs single instructions for compiled code. Their operands are on the frame's stack. */

/* Has the interpreter run the instruction `at`, on the operands below `sp`. Returns whether it has
 * thrown an exception, after which the code must exit. */
static no_inline bool interpret(Activation *activation, JSValue *sp, uint32_t at)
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

/* The same for the instructions that the interpreter passes on to one function, which is quicker to
 * call from here. `x += y`, `x++` and `x--` work on a copy of the variable. */
static bool operate(Activation *activation, JSValue *sp, uint32_t at)
{
    JSContext *ctx = jit.ctx;
    const uint8_t *code = &activation->profile->bytecode[at];
    activation->frame->cur_pc =
        activation->profile->function->byte_code_buf + at + short_opcode_info(*code).size;

    bool has_thrown;
    switch (*code) {
    case OP_add:
    case OP_add_loc:
        has_thrown = js_add_slow(ctx, sp);
        break;
    case OP_inc_loc:
    case OP_dec_loc:
        has_thrown = js_unary_arith_slow(ctx, sp, *code == OP_inc_loc ? OP_inc : OP_dec);
        break;
    case OP_inc:
    case OP_dec:
        has_thrown = js_unary_arith_slow(ctx, sp, *code);
        break;
    case OP_post_inc:
    case OP_post_dec:
        has_thrown = js_post_inc_slow(ctx, sp, *code);
        break;
    case OP_lt ... OP_gte:
        has_thrown = js_relational_slow(ctx, sp, *code);
        break;
    case OP_eq:
    case OP_neq:
        has_thrown = js_eq_slow(ctx, sp, *code == OP_neq);
        break;
    case OP_shr:
        has_thrown = js_shr_slow(ctx, sp);
        break;
    case OP_shl:
    case OP_sar:
    case OP_and ... OP_or:
        has_thrown = js_binary_logic_slow(ctx, sp, *code);
        break;
    case OP_for_of_next:
        has_thrown = js_for_of_next(ctx, sp, -3 - code[1]);
        break;
    default:
        has_thrown = js_binary_arith_slow(ctx, sp, *code);
    }

    if (has_thrown)
        fail(activation, sp, OUTCOME_THROWN);
    return has_thrown;
}

/* The same for an arrow function or a method. `js_closure` would add its properties one by one. */
static bool make_closure(Activation *activation, JSValue *sp, uint32_t at)
{
    JSContext *ctx = jit.ctx;
    const uint8_t *code = &activation->profile->bytecode[at];
    uint32_t index = *code == OP_fclosure8 ? code[1] : get_u32(code + 1);
    JSFunctionBytecode *function = JS_VALUE_GET_PTR(activation->profile->constants[index]);
    if (function->func_kind != JS_FUNC_NORMAL || function->has_prototype)
        return interpret(activation, sp, at);

    if (!jit.closure_shape) {
        if (interpret(activation, sp, at))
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
        JSVarRef **outer_variables = activation->function->u.func.var_refs;
        *sp = js_closure2(ctx, *sp, function, outer_variables, activation->frame);
    }

    if (JS_IsException(*sp))
        fail(activation, sp, OUTCOME_THROWN);
    return JS_IsException(*sp);
}
