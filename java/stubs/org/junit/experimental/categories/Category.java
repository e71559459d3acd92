/* SPDX-License-Identifier: BSD-2-Clause */
package org.junit.experimental.categories;

import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;

@Retention(RetentionPolicy.RUNTIME)
public @interface Category {
	Class<?>[] value();
}
