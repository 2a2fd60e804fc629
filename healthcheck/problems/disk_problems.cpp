#include "healthcheck/problems/disk_problems.hpp"

#include "shared/health/problems.hpp"
#include "shared/protection/reports/disk_header.hpp"

namespace holdfast::healthcheck {

health::ProblemCode disk_problem_code(DiskFault fault) {
    if (fault == DiskFault::kSlow) return health::ProblemCode::kDiskSlow;
    return fault == DiskFault::kReadOnly ? health::ProblemCode::kDataDirReadOnly : health::ProblemCode::kDiskFull;
}

validator::HealthCheck disk_check(const DiskState& disk) {
    if (disk.fault == DiskFault::kNone) return {health::Check::kDataDir, true, "the data-dir is writable"};
    validator::HealthCheck check{health::Check::kDataDir, false, disk.detail};
    check.problem = disk_problem_code(disk.fault);
    return check;
}

Problem protector_disk_problem(const std::string& protector, DiskFault fault, const std::string& machine, bool is_sole) {
    const std::string value{protection::disk_header_value(fault)};
    const std::string detail = "the disk of protector " + protector + " is " + value;
    // A problem of the disk without a machine would explain the problems of every machine.
    if (machine.empty() && !is_sole) return Problem{health::ProblemCode::kProtectorDisk, detail, protector, value};
    // Without a subject, it is the same fault as the one that the machine's instance finds.
    const bool is_beside_instance = machine.empty() || has_instance(machine);
    return Problem{disk_problem_code(fault), detail, is_beside_instance ? "" : protector, {}, machine};
}

}  // namespace holdfast::healthcheck
