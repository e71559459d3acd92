/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The commands of jsl-client. One table says which words and options each accepts, and
 * has its help.
 */

#include "config.h"

#include <string.h>

#include "app/client/attack/attack.h"
#include "app/client/base/print.h"
#include "app/client/cli/help.h"
#include "app/client/cli/settings.h"
#include "app/client/command.h"
#include "app/client/commands/commands.h"
#include "app/client/grading/regrade.h"
#include "app/client/grading/results.h"
#include "app/client/mcp/server.h"
#include "app/client/output/outputs.h"
#include "app/client/output/report.h"
#include "app/client/output/show.h"
#include "app/client/project/resolve.h"
#include "app/sheet/sheet.h"
#include "base/cleanup.h"
#include "base/util.h"
#include "text/nearest.h"

#define ANY	SIZE_MAX
#define READS	(CLIENT_JSON | CLIENT_RETRY)
#define SELECTS (READS | CLIENT_NAMES | CLIENT_FILTER)
#define PROGRAM (READS | CLIENT_JDK | CLIENT_LIMITS | CLIENT_PROGRAM | CLIENT_MAIN)
#define JOB                                                                     \
	(PROGRAM | CLIENT_GRADING | CLIENT_NAMES | CLIENT_QUEUE | CLIENT_WAIT | \
	 CLIENT_RETRIES | CLIENT_REPORT)
#define DEPLOYMENT                                                                     \
	(PROGRAM | CLIENT_GRADING | CLIENT_CASES | CLIENT_FUNCTION | CLIENT_WAIT |     \
	 CLIENT_RETRIES | CLIENT_ENV_FILE | CLIENT_APPLICATION_LIMITS | CLIENT_FORCE | \
	 CLIENT_OWNER | CLIENT_TIME_ZONE | CLIENT_VOLUME_DISK)

enum topic { RUN, DEPLOY, INSPECT, ACCESS, OPERATE };

static const char *const topics[] = {
	[RUN] = "Run programs and jobs",	  [DEPLOY] = "Deploy functions",
	[INSPECT] = "Call and inspect functions", [ACCESS] = "Manage access",
	[OPERATE] = "Operate the cluster",
};

static const char exit_codes[] =
	"\n"
	"run, show and call exit as the program does. Other codes: 2 wrong usage, 124\n"
	"time limit, 125 cluster error, 126 compile error. See jsl-client(1).\n";

static const char voters_usage[] =
	"must be voters, voters add ID [HOST:PORT], voters remove ID, or lead ID";

static int logs(const struct client *c, const struct client_line *line)
{
	bool is_function = line->n_words == 2;
	const char *option = client_option_outside(
		line, CLIENT_COMMON | CLIENT_FOLLOW |
			      (is_function ? READS | CLIENT_LOG : CLIENT_VERBOSE));

	if (option != NULL) {
		client_complain("--%s is only for the log of %s (see logs --help)",
				option, is_function ? "the gateway" : "a function");
		return CLIENT_EXIT_USAGE;
	}
	if (is_function)
		return client_function_logs(c, line);
	if (client_in_project())
		client_complain(
			"this is the gateway's log; for a function, use: logs NAME");
	return client_logs(c, client_option(line, "verbose") != NULL,
			   client_option(line, "follow") != NULL);
}

static int deploy(const struct client *c, const struct client_line *line)
{
	if (client_option(line, "watch") != NULL)
		return client_watch(c, line);
	return client_deploy(c, line);
}

static int attack(const struct client *c, const struct client_line *line)
{
	return client_attack(c, line->n_words == 2 ? line->words[1] : NULL);
}

static int voters(const struct client *c, const struct client_line *line)
{
	char **words = line->words + 1;
	size_t n = line->n_words - 1;

	if (n == 0 || (strcmp(words[0], "remove") == 0 && n == 2) ||
	    (strcmp(words[0], "add") == 0 && n >= 2))
		return client_voters(c, words, n);
	return client_usage(voters_usage);
}

static int lead(const struct client *c, const struct client_line *line)
{
	return client_voters(c, line->words, line->n_words);
}

/* clang-format off */
static const struct command {
	const char *name;
	int (*run)(const struct client *c, const struct client_line *line);
	size_t min, max; /* words behind the name */
	size_t max_args; /* words behind "--" */
	uint64_t groups; /* of options */
	const char *form, *wrong, *help;
	enum topic topic;
	const char *summary; /* its line in the overview */
	const char *example; /* without "jsl-client"; a newline separates several */
} commands[] = {
	{"run", client_run, 1, ANY, ANY, PROGRAM | CLIENT_CACHE,
	 " SOURCE... [-- ARG...]", "run needs a file, as in: run Hello.java",
	 "Run a program, print its output as it comes, and exit as it does. The program\n"
	 "gets the ARGs, and standard input unless that is a terminal.",
	 .topic = RUN, .summary = "Run a program and print its output",
	 .example = "run Hello.java -- Ada"},
	{"submit", client_submit, 0, ANY, ANY, JOB | CLIENT_CASES | CLIENT_FOLLOW,
	 " SOURCE... [-- ARG...]", NULL,
	 "Like run, but store a job and print its ID; with -f, print its output instead.",
	 .topic = RUN, .summary = "Queue a program as a stored job",
	 .example = "submit Report.java --label nightly"},
	{"test", client_test, 0, ANY, 1, JOB,
	 " SOURCE... -- DIR", "test takes one directory behind --",
	 "Run the program on each NAME.in below DIR and compare its output with NAME.out.\n"
	 "Exit with 1 if a case fails. With --function or --junit, DIR is optional.",
	 .topic = RUN, .summary = "Run a program against test cases",
	 .example = "test Sum.java -- cases"},
	{"show", client_show, 1, 1, 0, READS | CLIENT_REPORT,
	 " ID", "show takes the ID of one job",
	 "Print the output of a job as it comes, and exit as its program does.\n"
	 "The first four or more digits of an ID are enough if no other job has them.",
	 .topic = RUN, .summary = "Print the output of a job",
	 .example = "show 3fa9"},
	{"jobs", client_jobs, 0, 0, 0, SELECTS | CLIENT_LIST | CLIENT_FOLLOW,
	 "", "jobs takes no arguments; show ID prints one job",
	 "List the newest 50 jobs. With -f, list all ended jobs in the order of their\n"
	 "ends, and then each job that ends.",
	 .topic = RUN, .summary = "List jobs",
	 .example = "jobs --status failed"},
	{"cancel", client_cancel, 0, ANY, 0, SELECTS,
	 " [ID...]", "cancel takes the IDs of jobs",
	 "Cancel the jobs with these IDs, or all that match --label, --function, --key\n"
	 "and --status (waiting or running). A job that has ended stays as it is.",
	 .topic = RUN, .summary = "Cancel jobs",
	 .example = "cancel --label nightly"},
	{"init", client_init, 0, ANY, ANY, DEPLOYMENT & ~READS,
	 " [NAME [SOURCE...]] [-- ARG...]", NULL,
	 "Write jsl.json for the Spring Boot, Quarkus, Micronaut or Lambda project in the\n"
	 "current directory. In an empty directory, also write a small handler. For other\n"
	 "projects, name the SOURCE to deploy. Settings such as --access are saved in the\n"
	 "file (see deploy --help), and --force replaces an existing jsl.json.",
	 .topic = DEPLOY, .summary = "Write jsl.json for a project, or start a new handler",
	 .example = "init\ninit shop --access public --memory-mb 512"},
	{"deploy", deploy, 0, ANY, ANY, DEPLOYMENT | CLIENT_WATCH | CLIENT_OTHER_NAME,
	 " [NAME SOURCE...] [-- ARG...]", NULL,
	 "Store a program, a handler or a task as a function, and print NAME@VERSION.\n"
	 "Without a NAME, deploy the project in ./jsl.json; options override its fields.",
	 .topic = DEPLOY, .summary = "Deploy an application, a handler or a task",
	 .example = "deploy shop target/shop.jar --server --access public"},
	{"update", client_update, 1, ANY, ANY, DEPLOYMENT | CLIENT_UPDATE,
	 " NAME [SOURCE...] [-- ARG...]",
	 "update needs a function, as in: update shop --memory-mb 512",
	 "Change the code, settings or variables of a function, and keep everything else.\n"
	 "The change takes effect when a new instance is ready. update accepts the options\n"
	 "below, and those of deploy except --watch and --name (see deploy --help).\n"
	 "To restart a function without changing it, run: restart NAME",
	 .topic = DEPLOY, .summary = "Change some settings or the code of a function",
	 .example = "update shop --memory-mb 512"},
	{"rollback", client_rollback, 1, 2, 0, CLIENT_JSON | CLIENT_FORCE,
	 " NAME [VERSION]", "rollback takes a function and a version at most: rollback shop 3",
	 "Store a copy of VERSION as the newest version, and print NAME@VERSION. The\n"
	 "default is the version before the newest. Variables and aliases do not change.",
	 .topic = DEPLOY, .summary = "Restore an earlier version of a function",
	 .example = "rollback shop 3"},
	{"clone", client_clone, 2, 2, 0,
	 READS | CLIENT_CLONE | CLIENT_SNAPSHOT | CLIENT_VOLUME_DISK,
	 " NAME NEW", "clone takes a function and a new name, as in: clone shop staging",
	 "Create the function NEW with the code, settings, variables, password and data of\n"
	 "NAME, which keeps serving. Only its owner can call the clone. It has no domains\n"
	 "and no schedules, it gets the network and the services only on request, and a\n"
	 "background service is paused. To deploy jsl.json to it, use deploy --name NEW.",
	 .topic = DEPLOY, .summary = "Copy a function with its data, such as for staging",
	 .example = "clone shop staging\nclone shop yesterday --snapshot 3f9c21ab"},
	{"restart", client_restart, 1, 1, 0, CLIENT_JSON | CLIENT_FORCE,
	 " NAME [--force]", "restart takes the name of one function",
	 "Replace the instances of a function, and wait until a new one is ready. If it\n"
	 "does not start, the old instances keep serving. With a volume, the old instance\n"
	 "stops first. --force stops all instances at once, and does not wait.",
	 .topic = DEPLOY, .summary = "Restart the instances of a function",
	 .example = "restart shop"},
	{"undeploy", client_undeploy, 1, 1, 0, CLIENT_FORCE,
	 " NAME [--force]", "undeploy takes the name of one function",
	 "Delete a function with all its versions and settings. For a task, this also\n"
	 "deletes the students' results and submitted sources, so on a terminal the\n"
	 "command asks first, unless you pass --force. To close a task and keep its\n"
	 "results, use update --deadline instead. A volume is kept (see volume --help).",
	 .topic = DEPLOY, .summary = "Delete a function",
	 .example = "undeploy shop"},
	{"call", client_call, 1, 2, 0, CLIENT_CALL,
	 " NAME[@VERSION] [PATH]", "call takes a name and a path at most: call shop /items",
	 "Call a function, print its output and exit as it does. The function gets\n"
	 "standard input unless that is a terminal.",
	 .topic = INSPECT, .summary = "Call a function",
	 .example = "call tax\n"
		    "call shop /items/7 -X DELETE -H 'If-Match: 3'"},
	{"exec", client_exec, 1, 1, ANY, CLIENT_MAIN | CLIENT_EXEC | CLIENT_EXEC_NOW,
	 " NAME[@VERSION] [-- ARG...]",
	 "exec takes a function, and its arguments behind --, as in: exec shop -- migrate",
	 "Run the code of a function once, with its variables, network and volume. Print\n"
	 "the output as it comes, and exit as the program does. The ARGs replace those of\n"
	 "the function, and --env and --jvm-option add to its own. With a volume, the\n"
	 "running instance stops meanwhile.",
	 .topic = INSPECT, .summary = "Run an administrative command with a function's data",
	 .example = "exec shop --main shop.Reindex -- --all\n"
		    "exec shop --stdin --main shop.Import <orders.csv"},
	{"functions", client_functions, 0, 1, 0, READS | CLIENT_SAVE,
	 " [NAME]", "functions takes one name at most",
	 "List the functions, or print the versions, URLs and settings of one. For a task,\n"
	 "also print its statement, samples and deadline; --save writes its starter files.",
	 .topic = INSPECT, .summary = "List the functions, or describe one",
	 .example = "functions shop\nfunctions homework-1 --save ."},
	{"env", client_env, 1, ANY, 0, READS | CLIENT_ENV_FILE | CLIENT_DELETE | CLIENT_FORCE,
	 " NAME [VAR[=VALUE]...]", "env needs a function, as in: env shop DB_PASSWORD",
	 "Set environment variables of a function, and list their names. Without a VALUE,\n"
	 "VAR is copied from your environment, which keeps secrets off the command line.",
	 .topic = DEPLOY, .summary = "Set environment variables and secrets",
	 .example = "env shop LOG_LEVEL=debug DB_PASSWORD"},
	{"schedule", client_schedule, 1, 2, ANY,
	 READS | CLIENT_DELETE | CLIENT_TIME_ZONE | CLIENT_SCHEDULE | CLIENT_MAIN,
	 " NAME [TIMES] [-- ARG...]",
	 "schedule takes a function and its times in quotes: schedule report '0 3 * * *'",
	 "Set the times at which a function runs as a job, gets a call (--path), or runs a\n"
	 "command (--exec). TIMES has five fields as in crontab: '30 2 * * mon-fri' is at\n"
	 "2:30 on working days. Without TIMES, print the schedules and their last runs.",
	 .topic = DEPLOY, .summary = "Run a function on a cron schedule",
	 .example = "schedule report '0 3 * * *' --time-zone Europe/Berlin\n"
		    "schedule shop '0 3 * * *' --path /cleanup\n"
		    "schedule shop @weekly --exec -- reindex --all"},
	{"alias", client_alias, 1, 3, 0, READS | CLIENT_DELETE | CLIENT_FORCE,
	 " NAME [ALIAS [VERSION]]", "alias must be as in: alias tax prod 3",
	 "Let NAME@ALIAS stand for a version, or print one alias or all.",
	 .topic = DEPLOY, .summary = "Give a name to a version of a function",
	 .example = "alias shop prod 3"},
	{"volumes", client_volumes, 0, 0, 0, READS,
	 "", "volumes takes no arguments; volume NAME describes one volume",
	 "List the volumes, with their state, use and worker. A function gets a volume,\n"
	 "which is a directory that keeps its files, with deploy --volume PATH.",
	 .topic = DEPLOY, .summary = "List the persistent volumes",
	 .example = "volumes --json"},
	{"volume", client_volume, 1, 4, 0, READS | CLIENT_DATA | CLIENT_YES | CLIENT_OWNER |
	 CLIENT_SNAPSHOT |
	 CLIENT_IF_CHANGED | CLIENT_ACCEPT_LOSS | CLIENT_WORKER | CLIENT_VOLUME_DISK,
	 " NAME [ACTION]",
	 "volume takes a name and an action at most, as in: volume shop export shop.tar.gz",
	 "Describe the volume of the function NAME, or apply an ACTION to it:\n"
	 "  ls [PATH]    List a directory of the volume.\n"
	 "  get PATH FILE\n"
	 "               Save a file or a directory. - is standard output.\n"
	 "  put FILE PATH\n"
	 "               Create or replace a file or a directory in one step, while the\n"
	 "               instance keeps running. - is standard input.\n"
	 "  rm PATH      Remove a file or a directory.\n"
	 "  snapshot     Take a snapshot, and print its ID.\n"
	 "  snapshots    List the snapshots, the newest first.\n"
	 "  restore ID   Replace all data with a snapshot; the ID latest is the newest\n"
	 "               one. This stops the running instance. With --accept-loss, the\n"
	 "               ID empty starts a lost volume again without data.\n"
	 "  forget ID    Delete a snapshot. An API key can delete only manual ones.\n"
	 "  move WORKER  Move the volume to another worker. Calls wait meanwhile.\n"
	 "               With --volume-disk in place of WORKER, move it to that disk.\n"
	 "  export FILE  Save the data as a tar archive. A FILE that ends with .tar.gz,\n"
	 "               .tgz or .tar.zst is compressed, and - is standard output.\n"
	 "  import FILE  Replace all data with a tar archive, which may be compressed.\n"
	 "               This stops the running instance. - is standard input.\n"
	 "  resize MB    Change the size limit.\n"
	 "  adopt        Register an unclaimed volume after a restore of the cluster. It\n"
	 "               goes to the administrators, or with --owner KEY to an API key.\n"
	 "               With --accept-loss, an old copy becomes the current one.\n"
	 "  delete       Delete the volume and its data, after undeploy.\n"
	 "restore, import and delete ask first, and so do put and rm for a directory\n"
	 "that is not empty. In a script, they need --yes.\n"
	 "restore and import print the command that undoes them.",
	 .topic = DEPLOY, .summary = "Manage a volume, its files and its snapshots",
	 .example = "volume shop get config.yml . --snapshot latest\n"
		    "volume shop restore latest\n"
		    "volume shop export shop.tar.gz\n"
		    "tar -C data -c . | jsl-client volume shop import - --yes"},
	{"instances", client_instances, 1, 1, 0, READS,
	 " NAME[@VERSION]", "instances takes the name of one function",
	 "List the instances of a function, with their state, age, memory and calls.",
	 .topic = INSPECT, .summary = "List the instances of a function",
	 .example = "instances shop"},
	{"threads", client_threads, 1, 2, 0, READS,
	 " NAME[@VERSION] [ID]", "threads takes a function and an instance at most: threads shop 2-17",
	 "Print a thread dump of each instance of a function, or of the instance ID.\n"
	 "Exit with 1 if there is no dump.",
	 .topic = INSPECT, .summary = "Print thread dumps of a function",
	 .example = "threads shop"},
	{"heap-dump", client_heap_dump, 2, 3, 0, 0,
	 " NAME[@VERSION] FILE [ID]", "heap-dump takes a function and a file: heap-dump shop shop.hprof",
	 "Save the heap of the fullest instance, or of the instance ID, as an HPROF file.\n"
	 "The instance pauses meanwhile. The file contains the function's secrets.\n"
	 "A FILE that ends with .gz is compressed, and - is standard output.",
	 .topic = INSPECT, .summary = "Save a heap dump of a function",
	 .example = "heap-dump shop shop.hprof"},
	{"profile", client_profile, 2, 3, 0, CLIENT_PROFILE,
	 " NAME[@VERSION] FILE [ID]", "profile takes a function and a file: profile shop shop.jfr",
	 "Record the busiest instance, or the instance ID, with Java Flight Recorder.\n"
	 "With - for FILE, write to standard output.",
	 .topic = INSPECT, .summary = "Record a profile of a function",
	 .example = "profile shop shop.jfr --seconds 10"},
	{"results", client_results, 1, JSL_SHEET_TASKS_MAX, 0, READS | CLIENT_RESULTS,
	 " NAME...", "results takes the names of 1 to 200 tasks",
	 "Print a row for each student of a task: the attempts, and the earliest job with\n"
	 "the most ok cases. A student gets only its own row.\n"
	 "With several tasks or a class list, print a grade sheet, which has a column\n"
	 "with the number of ok cases for each task.",
	 .topic = RUN, .summary = "Print the students' results or a grade sheet",
	 .example = "results week1 week2 --from class.csv --csv"},
	{"regrade", client_regrade, 1, 1, 0, READS,
	 " NAME", "regrade takes the name of one task",
	 "Grade the kept submissions of a task with its newest version, wait until that\n"
	 "has finished, and print the results that changed. The regrade continues if you\n"
	 "interrupt the command. Exit with 1 if a result is still outdated.",
	 .topic = RUN, .summary = "Grade the submissions again after changing a task",
	 .example = "regrade homework-1"},
	{"password", client_password, 1, 1, 0, CLIENT_RETRY | CLIENT_DELETE,
	 " NAME", "password takes only a function, and then asks for the password",
	 "Put HTTP Basic authentication in front of a public function. The password comes\n"
	 "from a prompt or standard input. Visitors can enter any user name. The owner's\n"
	 "API key and admin tokens work without the password; other API keys are refused.",
	 .topic = ACCESS, .summary = "Protect a public function with a password",
	 .example = "password dashboard\npassword dashboard --delete"},
	{"login", client_login, 0, 2, 0, 0,
	 " [NAME] [URL]", "login takes a name and a URL: login prod https://jsl.example.org",
	 "Check an API key or admin token, save it, and make its gateway the default.\n"
	 "The credential comes from a prompt, standard input or --token-file. --cacert\n"
	 "is saved too. Without a URL, replace the credential of a saved gateway.",
	 .topic = ACCESS, .summary = "Save a gateway and your credential for it",
	 .example = "login prod https://jsl.example.org"},
	{"logout", client_logout, 0, 1, 0, 0,
	 " [NAME]", "logout takes the name of one gateway at most",
	 "Remove the current gateway, or NAME, and its credential from this machine. The\n"
	 "credential stays valid until an administrator revokes it.",
	 .topic = ACCESS, .summary = "Remove a saved gateway and its credential",
	 .example = "logout prod"},
	{"whoami", client_whoami, 0, 0, 0, READS,
	 "", "whoami takes no arguments; select a gateway with -g NAME",
	 "Print the current gateway, what has selected it, where the credential comes\n"
	 "from, and whose it is.",
	 .topic = ACCESS, .summary = "Print the current gateway and your identity",
	 .example = "whoami -g prod"},
	{"gateways", client_gateways, 0, 0, 0, CLIENT_JSON,
	 "", "gateways takes no arguments; use NAME changes the default",
	 "List the gateways that login has saved.",
	 .topic = ACCESS, .summary = "List the saved gateways",
	 .example = "gateways --json"},
	{"use", client_use, 1, 1, 0, 0,
	 " NAME", "use takes the name of a saved gateway, as in: use local",
	 "Make a saved gateway the default. The name local stands for\n"
	 "http://127.0.0.1:8888, where jsl-gateway --dev listens.",
	 .topic = ACCESS, .summary = "Switch to another saved gateway",
	 .example = "use local"},
	{"key", client_key, 0, 1, 0,
	 CLIENT_JSON | CLIENT_QUOTA | CLIENT_LIMITS | CLIENT_APPLICATION_LIMITS |
	 CLIENT_CLASS,
	 " NAME | --from FILE", "key takes one name, as in: key class-3b --share 20",
	 "Create an API key and print its secret, or change the quotas of a key.",
	 .topic = ACCESS, .summary = "Create an API key, or change its quotas",
	 .example = "key class-3b --share 20"},
	{"keys", client_keys, 0, 0, 0, READS,
	 "", "keys takes no arguments", "List the API keys and their quotas.",
	 .topic = ACCESS, .summary = "List the API keys",
	 .example = "keys --json"},
	{"revoke", client_revoke, 1, 1, 0, 0,
	 " NAME", "revoke takes the name of one key",
	 "Delete an API key, and cancel its unfinished jobs.",
	 .topic = ACCESS, .summary = "Delete an API key",
	 .example = "revoke class-3b"},
	{"mcp", client_mcp, 0, 0, 0,
	 CLIENT_JDK | CLIENT_LIMITS | CLIENT_WAIT | CLIENT_RETRY,
	 "", "mcp takes no arguments",
	 "Serve the Model Context Protocol on standard input and output. An agent that\n"
	 "starts this command gets the tool run_java. The options apply to each call.",
	 .topic = RUN, .summary = "Let an AI agent run Java (Model Context Protocol)",
	 .example = "mcp --wall-ms 10000"},
	{"machines", client_machines, 0, 0, 0, READS,
	 "", "machines takes no arguments; machine ID ACTION changes one",
	 "List the machines with their roles, memory, functions, volumes and disks.",
	 .topic = OPERATE, .summary = "List the machines",
	 .example = "machines --json"},
	{"machine", client_machine, 2, 2, 0, CLIENT_RETRY | CLIENT_YES | CLIENT_LOST,
	 " ID ACTION", "machine takes an ID and an action, as in: machine 2 drain",
	 "Apply an ACTION to the machine ID, and wait until it is complete:\n"
	 "  drain   Move its functions, volumes, disks and leadership to other machines.\n"
	 "          It stays drained until you resume it, also after a reboot.\n"
	 "  resume  Let it take work again. Its former volumes stay where they are.\n"
	 "  remove  Drain it, and take it out of the cluster for good.\n"
	 "remove asks first. In a script, it needs --yes.",
	 .topic = OPERATE, .summary = "Drain, resume or remove a machine",
	 .example = "machine 2 drain\nmachine 3 remove --lost"},
	{"disks", client_disks, 0, 0, 0, READS,
	 "", "disks takes no arguments; disk NAME describes one disk",
	 "List the replicated disks. When the worker that owns a disk dies, the standby\n"
	 "takes the disk over, and starts the functions of its volumes.",
	 .topic = OPERATE, .summary = "List the replicated disks",
	 .example = "disks --json"},
	{"disk", client_disk, 1, 3, 0,
	 READS | CLIENT_DISK | CLIENT_DISK_ID | CLIENT_YES | CLIENT_ACCEPT_LOSS,
	 " NAME [ACTION]", "disk takes a name and an action at most, as in: disk safe move 2",
	 "Describe the replicated disk NAME, or apply an ACTION and wait for its outcome:\n"
	 "  create       Create it with --driver, --size-gb and --option. Print its ID.\n"
	 "  move WORKER  Hand it over to another worker. Calls wait meanwhile.\n"
	 "  resize GB    Let it grow.\n"
	 "  adopt        Use it after a restore of the cluster. This cuts off any other\n"
	 "               cluster that uses it. A disk that this cluster does not know\n"
	 "               needs --id and the options of create.\n"
	 "  delete       Delete a disk without volumes. With --accept-loss, only forget\n"
	 "               it, and leave its device in the storage.\n"
	 "adopt and delete ask first. In a script, they need --yes.",
	 .topic = OPERATE, .summary = "Create, move, resize or delete a replicated disk",
	 .example = "disk safe create --driver rbd --size-gb 50 --option pool=jsl\n"
		    "disk safe move 2"},
	{"invite", client_invite, 0, 2, 0, READS,
	 " [list | revoke ID]", "must be invite, invite list, or invite revoke ID",
	 "Print a token with which one new machine can join within an hour, by means of\n"
	 "jsl-setup --join or jsl-peer --enroll. Or list or revoke the invitations.",
	 .topic = OPERATE, .summary = "Invite a new machine",
	 .example = "invite\ninvite revoke 3f9c21ab"},
	{"status", client_status, 0, 0, 0, CLIENT_JSON,
	 "", "status takes no arguments",
	 "Print the leader and the live nodes. Administrators also get the problems of\n"
	 "the cluster, on standard error.",
	 .topic = OPERATE, .summary = "List the nodes",
	 .example = "status --json"},
	{"health", client_health, 0, 0, ANY,
	 CLIENT_JSON | CLIENT_STRICT | CLIENT_WATCH | CLIENT_ALERTS,
	 " [--watch] [-- ARG...]", "health takes no arguments",
	 "Print ok, degraded or down, and the problems of the cluster. Exit with 0, 1 or\n"
	 "2 accordingly, and with 125 if the gateway does not respond.\n"
	 "With --watch, keep running, and print a message when a problem or a warning\n"
	 "begins or ends. The ARGs are those of the program of --run.",
	 .topic = OPERATE, .summary = "Check the cluster for problems",
	 .example = "health --strict\nhealth --watch --run mail -- -s jsl ops@example.org"},
	{"backup", client_backup, 1, 1, 0, CLIENT_RETRY,
	 " FILE", "backup takes one file, or - for standard output",
	 "Save all jobs, functions, keys and files in FILE, for jsl-peer --restore. A\n"
	 "failure leaves FILE as it is. With - for FILE, write to standard output.",
	 .topic = OPERATE, .summary = "Save all stored data in a file",
	 .example = "backup jsl.backup"},
	{"logs", logs, 0, 1, 0, READS | CLIENT_VERBOSE | CLIENT_FOLLOW | CLIENT_LOG,
	 " [NAME[@VERSION]]", "logs takes the name of one function at most",
	 "Print the log of the gateway, or the recent output of the function NAME.",
	 .topic = INSPECT, .summary = "Print the log of a function or of the gateway",
	 .example = "logs shop --since 10m --follow"},
	{"attack", attack, 0, 1, 0, CLIENT_JDK,
	 " [DIR]", "attack takes one directory at most",
	 "Test the sandboxes with the hostile programs in DIR, or the installed ones.",
	 .topic = OPERATE, .summary = "Test the sandboxes with hostile programs",
	 .example = "attack --jdk 21"},
	{"voters", voters, 0, 3, 0, 0,
	 " [add ID [HOST:PORT] | remove ID]", voters_usage,
	 "Print the voters, or change them.",
	 .topic = OPERATE, .summary = "List, add or remove voters",
	 .example = "voters add 4"},
	{"lead", lead, 1, 1, 0, 0, " ID", voters_usage, "Make a voter the leader.",
	 .topic = OPERATE, .summary = "Make a voter the leader",
	 .example = "lead 2"},
};
/* clang-format on */

static const struct command *find(const char *name)
{
	for (size_t i = 0; i < JSL_COUNT(commands); i++)
		if (strcmp(commands[i].name, name) == 0)
			return &commands[i];
	return NULL;
}

/* NULL if no command resembles @word. */
static const char *nearest_command(const char *word)
{
	static const struct {
		const char *elsewhere, *here;
	} synonyms[] = {
		{"copy", "clone"},   {"cron", "schedule"},  {"delete", "undeploy"},
		{"invoke", "call"},  {"list", "functions"}, {"ls", "functions"},
		{"ps", "instances"}, {"rename", "clone"},   {"rm", "undeploy"},
		{"secrets", "env"},  {"tail", "logs"},
	};
	struct jsl_nearest nearest = {.word = word};

	for (size_t i = 0; i < JSL_COUNT(synonyms); i++)
		if (strcmp(synonyms[i].elsewhere, word) == 0)
			return synonyms[i].here;
	for (size_t i = 0; i < JSL_COUNT(commands); i++)
		jsl_nearest_offer(&nearest, commands[i].name);
	jsl_nearest_offer(&nearest, "help");
	jsl_nearest_offer(&nearest, "version");
	return nearest.name;
}

static int unknown(const char *name)
{
	jsl_autofree char *suggestion = client_suggestion("", nearest_command(name));

	client_complain("unknown command '%s'%s (see --help)", name, suggestion);
	return CLIENT_EXIT_USAGE;
}

static int refuse_option(const struct command *command, const char *option)
{
	const char *nearest = client_option_nearest(option, command->groups);
	jsl_autofree char *suggestion = client_suggestion("--", nearest);

	client_complain("%s has no option --%s%s (see %s --help)", command->name, option,
			suggestion, command->name);
	return CLIENT_EXIT_USAGE;
}

/*
 * init and update refer to the help of deploy for its long list of options. The help of
 * undeploy describes its own meaning of --force, that of volume its own of --owner,
 * that of disk its own of --accept-loss, and that of health its own of --watch.
 */
static uint64_t described_groups(const struct command *command)
{
	if (command->run == client_init || command->run == client_undeploy)
		return 0;
	if (command->run == client_health)
		return command->groups & ~CLIENT_WATCH;
	if (command->run == client_volume)
		return command->groups & ~CLIENT_OWNER;
	if (command->run == client_disk)
		return command->groups & ~CLIENT_ACCEPT_LOSS;
	return command->run == client_update ? CLIENT_UPDATE : command->groups;
}

static void print_overview(void)
{
	puts("Usage: jsl-client [OPTION...] COMMAND\n"
	     "Run Java programs and host Java applications on a jsl cluster.");
	for (enum topic topic = 0; topic < JSL_COUNT(topics); topic++) {
		printf("\n%s:\n", topics[topic]);
		for (size_t i = 0; i < JSL_COUNT(commands); i++)
			if (commands[i].topic == topic)
				printf("  %-12s%s\n", commands[i].name,
				       commands[i].summary);
	}
	puts("\nGet help:\n"
	     "  help        Describe a command and its options, as in: help deploy\n"
	     "  version     Print the version");
	client_options_help(CLIENT_COMMON);
	fputs(exit_codes, stdout);
}

/* The examples come last, so that they stay on the screen after a long list of options.
 */
static void print_command(const struct command *command)
{
	printf("Usage: jsl-client [OPTION...] %s%s\n\n%s\n", command->name, command->form,
	       command->help);
	if (strstr(command->form, "SOURCE") != NULL)
		puts("A SOURCE is a .java file, a folder, a jar or a zip.");
	client_options_help(described_groups(command));
	client_help_print_examples(command->example);
	puts("\njsl-client --help lists the options that all commands have.");
}

int client_help(const struct client_line *line)
{
	size_t at = client_command_is(line, "help");
	const char *name = at < line->n_words ? line->words[at] : "help";
	const struct command *command = find(name);

	if (at > 0 && command == NULL && strcmp(name, "help") != 0 &&
	    strcmp(name, "version") != 0)
		return unknown(name);
	if (command == NULL)
		print_overview();
	else
		print_command(command);
	return fflush(stdout) != 0 || ferror(stdout);
}

static void list_commands(void)
{
	for (size_t i = 0; i < JSL_COUNT(commands); i++)
		puts(commands[i].name);
	puts("help\nversion");
}

int client_complete(const struct client_line *line)
{
	const struct command *command = line->n_words > 1 ? find(line->words[1]) : NULL;
	uint64_t groups = CLIENT_COMMON | (command != NULL ? command->groups : 0);

	if (line->n_words > 1 && strcmp(line->words[1], "FIELD") == 0)
		client_settings_list();
	else if (line->n_words > 1 && strcmp(line->words[1], "COMMAND") == 0)
		list_commands();
	else
		client_options_list(line->n_words > 1 ? groups : UINT64_MAX);
	return client_flush();
}

static int run_with_report(const struct command *command, struct client c,
			   const struct client_line *line)
{
	struct client_report report;

	if (client_report_open(&report, line) != 0)
		return CLIENT_EXIT_USAGE;
	c.report = &report;
	return client_report_close(&report, command->run(&c, line));
}

static int dispatch(const struct client *c, const struct client_line *line)
{
	const struct command *command;
	const char *option;

	if (line->n_words == 0)
		return client_usage("a command is missing, as in: run Hello.java");
	command = find(line->words[0]);
	if (command == NULL)
		return unknown(line->words[0]);
	option = client_option_outside(line, command->groups | CLIENT_COMMON);
	if (option != NULL)
		return refuse_option(command, option);
	if (line->n_words - 1 < command->min || line->n_words - 1 > command->max ||
	    line->n_args > command->max_args)
		return client_usage(command->wrong);
	if (client_outputs_check(line) != 0)
		return CLIENT_EXIT_USAGE;
	if (client_option(line, "junit-xml") != NULL)
		return run_with_report(command, *c, line);
	return command->run(c, line);
}

int client_command(const struct client *c, const struct client_line *line)
{
	client_autoresolved struct client_resolved resolved = {0};

	if (client_resolve_name(&resolved, line) != 0)
		return CLIENT_EXIT_USAGE;
	return dispatch(c, &resolved.line);
}
