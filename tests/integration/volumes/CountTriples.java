// SPDX-License-Identifier: BSD-2-Clause

import org.apache.jena.graph.Graph;
import org.apache.jena.graph.Node;
import org.apache.jena.graph.NodeFactory;
import org.apache.jena.tdb2.TDB2Factory;

/**
 * Opens the TDB2 database in each argument, and prints the number of its transactions. Each has
 * added two triples, which must be in all indexes.
 */
public class CountTriples {
	public static void main(String[] args) {
		for (String path : args) {
			var data = TDB2Factory.connectDataset(path).asDatasetGraph();

			data.executeRead(() -> System.out.println(count(data.getDefaultGraph())));
		}
	}

	private static long count(Graph graph) {
		long all = graph.stream().filter(triple -> triple.getSubject().isURI()).count();
		long first = graph.stream(Node.ANY, NodeFactory.createURI("a:first"), Node.ANY).count();
		long last = graph.stream(Node.ANY, Node.ANY, NodeFactory.createURI("a:last")).count();

		if (all != 2 * first || first != last) {
			throw new IllegalStateException(all + " triples, of " + first + " and " + last);
		}
		return first;
	}
}
