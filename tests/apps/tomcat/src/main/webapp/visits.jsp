<%-- SPDX-License-Identifier: BSD-2-Clause --%>
<%@ page contentType="text/plain;charset=UTF-8" trimDirectiveWhitespaces="true" %>
<%
	Integer visits = (Integer) session.getAttribute("visits");
	session.setAttribute("visits", visits == null ? 1 : visits + 1);
%>
Visit ${visits}, WAR unpacked: <%= application.getRealPath("/visits.jsp") != null %>
