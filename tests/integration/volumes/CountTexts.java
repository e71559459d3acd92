// SPDX-License-Identifier: BSD-2-Clause

import java.io.IOException;
import java.nio.file.Path;
import org.apache.lucene.index.CheckIndex;
import org.apache.lucene.index.DirectoryReader;
import org.apache.lucene.store.FSDirectory;

/** Checks the Lucene index in each argument, and prints the number of its documents. */
public class CountTexts {
	public static void main(String[] args) throws IOException {
		for (String path : args) {
			try (var index = FSDirectory.open(Path.of(path)); var check = new CheckIndex(index);
					var reader = DirectoryReader.open(index)) {
				if (!check.checkIndex().clean) {
					throw new IOException(path + " is damaged");
				}
				System.out.println(reader.numDocs());
			}
		}
	}
}
