/* SPDX-License-Identifier: BSD-2-Clause */
import com.amazonaws.services.lambda.runtime.events.*;
import java.math.*;
import java.net.URI;
import java.nio.ByteBuffer;
import java.time.*;
import java.util.*;

/** The types of table.txt. Its first column names a field of this class. */
class Types {
	String string;
	char letter;
	char[] letters;
	int primitive;
	Integer integer;
	Long wide;
	byte octet;
	Double real;
	float single;
	Boolean truth;
	Number number;
	BigDecimal decimal;
	BigInteger big;
	Object object;
	Colour colour;
	byte[] bytes;
	ByteBuffer buffer;
	UUID uuid;
	URI uri;
	Locale locale;
	int[] ints;
	List<String>[] lists;
	List<Integer> list;
	List<String> strings;
	List<? extends Person> people;
	Set<String> set;
	SortedSet<Integer> sorted;
	Deque<Integer> deque;
	EnumSet<Colour> colours;
	Map<String, String> map;
	Map<Integer, Colour> numbered;
	EnumMap<Colour, Integer> counts;
	Tree tree;
	Person person;
	Names names;
	Hidden hidden;
	Empty empty;
	Outer outer;
	Outer.Inner inner;
	Demanding demanding;
	Runnable contract;
	Pair<Integer> pair;
	Box<List<Long>> box;
	Crate crate;
	List<Base> bases;
	Cycle cycle;
	Failing failing;
	Optionals optionals;
	Date date;
	Instant instant;
	OffsetDateTime offset;
	ZonedDateTime zoned;
	Duration duration;
	LocalDate day;
	LocalTime time;
	LocalDateTime local;
	OffsetTime clock;
	Year year;
	YearMonth month;
	MonthDay birthday;
	Period period;
	ZoneId zone;
	SQSEvent sqs;
	SNSEvent sns;
	ScheduledEvent scheduled;
	StreamRecord change;
	S3EventNotification.S3ObjectEntity s3;

	enum Colour { RED, GREEN { } }

	static class Tree extends ArrayList<Tree> { }

	static class Person {
		public String name;
		public int age;
		public Integer height;
		public Person friend;
		private boolean married;

		public boolean isMarried() { return married; }
		private void setMarried(boolean married) { this.married = married; }
	}

	static class Names {
		public static int shared = 1;
		public transient int passing = 2;
		private String URL = "u";
		private int XCoord = 3;
		private Boolean ok = true;
		private boolean isBase64Encoded;

		public String getURL() { return URL; }
		public int getXCoord() { return XCoord; }
		public Boolean isOk() { return ok; }
		public boolean getIsBase64Encoded() { return isBase64Encoded; }
		public void setIsBase64Encoded(boolean is) { isBase64Encoded = is; }
		public void setURL(String url) { URL = url; }
		public void setURL(Colour overloaded) { }
		public String isText() { return "no property"; }
		String getPackaged() { return "no property"; }
	}

	static class Hidden {
		private int shown = 1;
		private int alone = 2;

		private Hidden() { }
		public int getShown() { return shown; }
	}

	static class Empty { }

	static class Outer {
		public Inner inner;

		class Inner {
			public int a;
		}
	}

	static class Demanding {
		public Demanding(int a) { }
	}

	record Pair<T>(T first, int second, Optional<String> third) { }

	static class Box<T> {
		public T content;
	}

	static class Crate extends Box<Colour> { }

	/** Its test writes an object of a subclass. */
	static class Base {
		public int a;
		public Base[] inner;
	}

	static class Derived extends Base {
		public int b = 2;
	}

	static class Cycle {
		public List<Cycle> getAll() { return List.of(this); }
	}

	static class Failing {
		public void setA(int a) { throw new IllegalStateException(); }
		public int getB() { throw new IllegalStateException(); }
	}

	static class Optionals {
		public Optional<List<Integer>> a;
		public OptionalInt b;
	}
}
