# Grading from the class list to the grade sheet. page/course.sh does the same in Chromium.
long_tests += %D%/course_client.py %D%/course_upgrade.py
EXTRA_DIST += %D%/classroom.py %D%/commandline.py %D%/course_client.py %D%/course_upgrade.py
