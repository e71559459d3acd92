/* SPDX-License-Identifier: BSD-2-Clause */
package jsl.agent.program;

import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import jsl.agent.error.Traces;

/**
 * Writes class files (JVMS 4) that call one method directly. A call through reflection would
 * leave frames in each stack trace of the program.
 */
final class CallerClass {
	private static final int VERSION = 55; /* Java 11 */
	private static final int UTF8 = 1;
	private static final int CLASS = 7;
	private static final int METHOD = 10;
	private static final int INTERFACE_METHOD = 11;
	private static final int NAME_AND_TYPE = 12;
	private static final int ACONST_NULL = 0x01;
	private static final int ALOAD_0 = 0x2a;
	private static final int DUP = 0x59;
	private static final int RETURN = 0xb1;
	private static final int INVOKEVIRTUAL = 0xb6;
	private static final int INVOKESPECIAL = 0xb7;
	private static final int INVOKESTATIC = 0xb8;
	private static final int NEW = 0xbb;
	private static final int CHECKCAST = 0xc0;
	private static final int SWAP = 0x5f;
	private static final int SAME_LOCALS_1_STACK_ITEM = 247; /* a frame in a stack map */
	private static final int ITEM_OBJECT = 7;
	private static final int STACK = 4; /* no method here uses more */
	private static final String THREAD = path(MainThread.class);

	private final ByteArrayOutputStream constantBytes = new ByteArrayOutputStream();
	private final DataOutputStream constants = new DataOutputStream(constantBytes);
	private final ByteArrayOutputStream methodBytes = new ByteArrayOutputStream();
	private final DataOutputStream methods = new DataOutputStream(methodBytes);
	private final ByteArrayOutputStream codeBytes = new ByteArrayOutputStream();
	private final DataOutputStream code = new DataOutputStream(codeBytes);
	private int nConstants;
	private int nMethods;

	private CallerClass() {
	}

	/**
	 * A subclass of MainThread in the package of the type. Its run() is
	 *
	 *	try {
	 *		created(new Type());                      created(null) if static
	 *		returned(((Type)target()).main(args()));  returned(null) if void
	 *	} catch (Throwable e) {
	 *		threw(e);
	 *	}
	 */
	static byte[] thread(Entry entry) throws IOException {
		CallerClass c = new CallerClass();
		int handler;

		c.code.writeByte(ALOAD_0);
		c.code.writeByte(ALOAD_0 + 1);
		c.call(INVOKESPECIAL, METHOD, THREAD, "<init>", "(Ljava/lang/Object;)V");
		c.code.writeByte(RETURN);
		c.end(Modifier.PUBLIC, "<init>", "(Ljava/lang/Object;)V", 2);
		c.code.writeByte(ALOAD_0);
		c.create(entry);
		c.call(INVOKEVIRTUAL, METHOD, THREAD, "created", "(Ljava/lang/Object;)V");
		c.code.writeByte(ALOAD_0);
		c.invoke(entry);
		c.call(INVOKEVIRTUAL, METHOD, THREAD, "returned", "(Ljava/lang/Object;)V");
		c.code.writeByte(RETURN);
		handler = c.codeBytes.size();
		c.code.writeByte(ALOAD_0);
		c.code.writeByte(SWAP);
		c.call(INVOKEVIRTUAL, METHOD, THREAD, "threw", "(Ljava/lang/Throwable;)V");
		c.code.writeByte(RETURN);
		c.end(Modifier.PUBLIC, "run", "()V", 1, handler);
		return c.file(sibling(entry.type), THREAD);
	}

	private void create(Entry entry) throws IOException {
		if (entry.constructor == null) {
			code.writeByte(ACONST_NULL);
			return;
		}
		code.writeByte(NEW);
		code.writeShort(type(path(entry.type)));
		code.writeByte(DUP);
		call(INVOKESPECIAL, METHOD, path(entry.type), "<init>", "()V");
	}

	private void invoke(Entry entry) throws IOException {
		Method method = entry.method;
		boolean isStatic = Modifier.isStatic(method.getModifiers());
		boolean isVoid = method.getReturnType() == void.class;
		boolean takesArgs = method.getParameterCount() > 0;

		if (!isStatic) {
			code.writeByte(ALOAD_0);
			call(INVOKEVIRTUAL, METHOD, THREAD, "target", "()Ljava/lang/Object;");
			code.writeByte(CHECKCAST);
			code.writeShort(type(path(entry.type)));
		}
		if (takesArgs) {
			code.writeByte(ALOAD_0);
			call(INVOKEVIRTUAL, METHOD, THREAD, "args", "()[Ljava/lang/String;");
		}
		call(isStatic ? INVOKESTATIC : INVOKEVIRTUAL,
			entry.type.isInterface() ? INTERFACE_METHOD : METHOD, path(entry.type),
			method.getName(), (takesArgs ? "([Ljava/lang/String;)" : "()") +
				(isVoid ? "V" : "Ljava/lang/String;"));
		if (isVoid)
			code.writeByte(ACONST_NULL);
	}

	private void call(int instruction, int tag, String owner, String name, String descriptor)
			throws IOException {
		int type = type(owner);
		int member = constant(NAME_AND_TYPE, utf8(name), utf8(descriptor));

		code.writeByte(instruction);
		code.writeShort(constant(tag, type, member));
	}

	private static String path(Class<?> type) {
		return type.getName().replace('.', '/');
	}

	private static String sibling(Class<?> type) {
		String path = path(type);

		return path.substring(0, path.lastIndexOf('/') + 1) + Traces.CALLER_CLASS;
	}

	private int utf8(String text) throws IOException {
		constants.writeByte(UTF8);
		constants.writeUTF(text);
		return ++nConstants;
	}

	private int type(String name) throws IOException {
		return constant(CLASS, utf8(name));
	}

	private int constant(int tag, int... parts) throws IOException {
		constants.writeByte(tag);
		for (int part : parts)
			constants.writeShort(part);
		return ++nConstants;
	}

	/** The code so far is that of this method. */
	private void end(int modifiers, String name, String descriptor, int locals)
			throws IOException {
		end(modifiers, name, descriptor, locals, 0);
	}

	/**
	 * @param handler where the code for exceptions from the part before it begins, with the
	 *	exception on the stack; 0: none. The code before it writes no local variable.
	 */
	private void end(int modifiers, String name, String descriptor, int locals, int handler)
			throws IOException {
		ByteArrayOutputStream bytes = new ByteArrayOutputStream();
		DataOutputStream out = new DataOutputStream(bytes);

		out.writeShort(STACK);
		out.writeShort(locals);
		out.writeInt(codeBytes.size());
		codeBytes.writeTo(out);
		codeBytes.reset();
		if (handler == 0)
			out.writeInt(0); /* no handler, no attribute */
		else
			handle(out, handler);
		methods.writeShort(modifiers);
		methods.writeShort(utf8(name));
		methods.writeShort(utf8(descriptor));
		methods.writeShort(1);
		methods.writeShort(utf8("Code"));
		methods.writeInt(bytes.size());
		bytes.writeTo(methods);
		nMethods++;
	}

	private void handle(DataOutputStream out, int handler) throws IOException {
		int type = type("java/lang/Throwable");

		out.writeShort(1);
		out.writeShort(0);
		out.writeShort(handler);
		out.writeShort(handler);
		out.writeShort(type);
		out.writeShort(1);
		out.writeShort(utf8("StackMapTable"));
		out.writeInt(8);
		out.writeShort(1);
		out.writeByte(SAME_LOCALS_1_STACK_ITEM);
		out.writeShort(handler);
		out.writeByte(ITEM_OBJECT);
		out.writeShort(type);
	}

	private byte[] file(String name, String base) throws IOException {
		ByteArrayOutputStream bytes = new ByteArrayOutputStream();
		DataOutputStream out = new DataOutputStream(bytes);
		int self = type(name);
		int parent = type(base);

		out.writeInt(0xcafebabe);
		out.writeInt(VERSION);
		out.writeShort(nConstants + 1);
		constantBytes.writeTo(out);
		out.writeShort(Modifier.PUBLIC | Modifier.FINAL | 0x20); /* ACC_SUPER */
		out.writeShort(self);
		out.writeShort(parent);
		out.writeInt(0); /* no interfaces, no fields */
		out.writeShort(nMethods);
		methodBytes.writeTo(out);
		out.writeShort(0); /* no attributes */
		return bytes.toByteArray();
	}
}
