!> A solver whose OpenMP threads share a client. It is built with floating-point traps.
program openmp
  use, intrinsic :: ieee_exceptions, only: ieee_get_flag, ieee_usual
  use lic
  implicit none(type, external)
  type(lic_client) :: client
  type(lic_error) :: error
  type(lic_feature), allocatable :: features(:)
  character(100) :: key
  logical :: flags(size(ieee_usual))
  integer :: task, solved

  call get_environment_variable('LIC_VENDOR_KEY', key)
  call client%open('acme', key, error, proxy='x:0')
  if (error%status /= lic_invalid) error stop 'a bad proxy was accepted'
  call client%open('acme', key, error)
  if (error%status /= lic_ok) error stop error%message
  call client%features(features, error)
  if (error%status /= lic_ok) error stop error%message
  if (features(2)%feature /= 'many' .or. features(2)%version /= '12.0') error stop 'wrong features'
  solved = 0
  !$omp parallel do num_threads(8) reduction(+:solved)
  do task = 1, 32
    if (solves()) solved = solved + 1
  end do
  call client%close()
  call ieee_get_flag(ieee_usual, flags)
  if (solved == 32 .and. .not. any(flags)) print '(a)', 'passed'

contains

  logical function solves()
    type(lic_seat) :: seat
    type(lic_error) :: outcome

    call client%checkout('solve', seat, outcome, released_at='2026-03-31', wait_ms=300000)
    if (outcome%status /= lic_ok) error stop outcome%message
    if (seat%source() /= 'server') error stop 'wrong source'
    solves = .not. seat%was_lost()
    call seat%checkin()
  end function solves

end program openmp
