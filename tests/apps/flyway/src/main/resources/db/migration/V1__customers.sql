-- SPDX-License-Identifier: BSD-2-Clause
CREATE TABLE customer (name VARCHAR(100) PRIMARY KEY);
