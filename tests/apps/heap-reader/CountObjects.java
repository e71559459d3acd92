/* SPDX-License-Identifier: BSD-2-Clause */
import java.io.File;
import java.io.IOException;
import org.netbeans.lib.profiler.heap.Heap;
import org.netbeans.lib.profiler.heap.HeapFactory;
import org.netbeans.lib.profiler.heap.Instance;

/** CountObjects DUMP CLASS: prints how many objects of the class have a path from a GC root. */
public class CountObjects {
	public static void main(String[] args) throws IOException {
		Heap heap = HeapFactory.createHeap(new File(args[0]));
		int count = 0;

		for (Object object : heap.getJavaClassByName(args[1]).getInstances())
			if (((Instance)object).getNearestGCRootPointer() != null)
				count++;
		System.out.print(count);
	}
}
