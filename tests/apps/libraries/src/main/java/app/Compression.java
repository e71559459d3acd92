// SPDX-License-Identifier: BSD-2-Clause
package app;

import com.github.luben.zstd.Zstd;
import com.github.luben.zstd.ZstdCompressCtx;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;

/** zstd-jni extracts its native library from its jar, and starts threads outside the JVM. */
class Compression {
	/** Returns the compressed text in hexadecimal, a space, and the decompressed text. */
	static String roundTrip(String text) {
		byte[] input = text.getBytes(StandardCharsets.UTF_8);
		try (ZstdCompressCtx context = new ZstdCompressCtx()) {
			byte[] frame = context.setWorkers(2).compress(input);
			return HexFormat.of().formatHex(frame) + " "
					+ new String(Zstd.decompress(frame, input.length), StandardCharsets.UTF_8);
		}
	}
}
